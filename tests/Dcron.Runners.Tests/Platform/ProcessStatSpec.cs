using System.Text;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Tests.Platform;

public sealed class ProcessStatSpec
{
    [Theory]
    [InlineData(70, 0x400040, 0)]
    [InlineData(70, 0x400000, 900)]
    [InlineData(71, 0x400040, 900)]
    public void Counts_no_memory_for_a_session_leader_between_fork_and_exec(int pid, int flags, long pages)
    {
        var line = $"{pid} (a) b) R 1 70 70 0 -1 {flags} 0 0 0 0 0 0 0 0 20 0 1 0 555 8000000 900 0 0";

        Assert.Equal(
            new ProcessStat(pid, "R", 70, 70, 555, pages),
            ProcessStat.Parse(pid, Encoding.ASCII.GetBytes(line))
        );
    }
}
