using System.Text;
using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Crontabs;

/// <summary>One watched crontab that a test reads again after each edit.</summary>
internal sealed class EditedCrontab(WatchedFile? file = null)
{
    public static readonly WatchedFile OfAlice = new("/var/spool/cron/crontabs/alice", "web1") { Account = "alice" };
    public static readonly WatchedFile OfSystem = new("/etc/cron.d/alice", "web1") { IsRoots = true };
    public static readonly WatchedFile Standalone = OfAlice with { IsRoots = true, IsStandalone = true };

    private WatchedMemory memory = WatchedMemory.None;

    public WatchedReading Read(string text) => Read(Encoding.UTF8.GetBytes(text));

    public WatchedReading Read(byte[] content)
    {
        var reading = CrontabReader.ReadWatched(content, file ?? OfAlice, memory, user => user is "root" or "alice");
        memory = reading.Memory;
        return reading;
    }

    public JobDefinition Job(string text) => Assert.Single(Read(text + "\n").Lines).Job;

    public ShellWork Work(string text) => (ShellWork)Job(text).Work;

    public string[] Names(string text) => [.. Read(text + "\n").Lines.Select(line => line.Job.Name.Value)];
}
