using Dcron.Actors.Nodes;

namespace Dcron.Actors.Tests.Nodes;

/// <param name="refusedSince">Null if the port does not refuse connections.</param>
internal sealed class FakePortProbe(DateTimeOffset? refusedSince) : IPortProbe
{
    private readonly TaskCompletionSource asked = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Probed => asked.Task;

    public Task<DateTimeOffset?> ProbeForRefusalTimeAsync(string host, int port)
    {
        asked.TrySetResult();
        return Task.FromResult(refusedSince);
    }
}
