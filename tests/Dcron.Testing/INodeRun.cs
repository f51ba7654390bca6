using Dcron.Testing.Processes;

namespace Dcron.Testing;

/// <summary>One run of a <see cref="TestNode"/>, from start to exit.</summary>
public interface INodeRun : IAsyncDisposable
{
    bool HasEnded { get; }

    int ExitCode { get; }

    /// <summary>The log so far.</summary>
    string CombinedOutput { get; }

    Task<ProcessResult> StopAsync(string signal = "TERM", TimeSpan? within = null);

    Task<ProcessResult> WaitForExitAsync(TimeSpan? within = null);
}
