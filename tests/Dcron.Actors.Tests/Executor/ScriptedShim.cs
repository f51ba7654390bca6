using System.Collections.Concurrent;
using System.Runtime.Versioning;
using Dcron.Actors.Wire;
using Dcron.Core.Executions;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Shim;
using Dcron.Runners.Shell.Shim.Proto;
using Google.Protobuf;

namespace Dcron.Actors.Tests.Executor;

/// <summary>Simulates an earlier node process's shim without real processes. It serves one successor, and its commands
/// run until they are stopped.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class ScriptedShim
{
    private readonly ConcurrentQueue<(AttemptId, Outcome)> stops = [];

    public ScriptedShim(string folder, Incarnation owner, IReadOnlyList<ArmedAttempt> commands)
    {
        // No process has this PID, so a successor that gives up on the shim kills nothing.
        var listener = new ShimSocket(folder, new ProcessIdentity(int.MaxValue, 0)).Listen();
        Detached = Task.Factory.StartNew(
            () =>
            {
                using (listener)
                    Serve(ShimChannel.FromSocket(listener.Accept()), owner, commands);
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
    }

    public IReadOnlyCollection<(AttemptId, Outcome)> Stops => stops;

    /// <summary>Completes when the successor has closed the connection and all its frames have been read.</summary>
    public Task Detached { get; }

    private void Serve(ShimChannel node, Incarnation owner, IReadOnlyList<ArmedAttempt> commands)
    {
        foreach (var (key, command) in commands.Index())
        {
            var held = new Held
            {
                Key = (ulong)key,
                Attempt = command.Id.ToString(),
                StartedAt = command.Id.Execution.Due.ToUnixTimeMilliseconds(),
            };
            held.OutputLimit = 1024;
            held.Context = ByteString.CopyFrom(AttemptContext.Encode(command));
            node.Send(new Frame { Held = held });
        }

        node.Send(new Frame { Welcome = new() { Owner = owner.Value } });
        while (node.Receive() is { } frame)
        {
            if (frame.Stop is not { } stop)
                continue;
            stops.Enqueue((commands[(int)stop.Key].Id, (Outcome)stop.Outcome));
            node.Send(
                new Frame
                {
                    Ended = new()
                    {
                        Key = stop.Key,
                        Outcome = stop.Outcome,
                        Reason = stop.Reason,
                    },
                }
            );
        }

        node.Close();
    }
}
