using System.Collections.Immutable;
using Dcron.Actors.Channels;
using Dcron.Actors.Primitives;
using Dcron.Application.Alerts;
using Dcron.Application.Alerts.Managed;
using Dcron.Core.Channels;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dcron.Fixtures;

/// <summary>A channel client without actors. It applies the real channel rules and keeps the result in a real
/// <see cref="ChannelReplica"/>. It starts with the channel <c>ops</c>.</summary>
internal sealed class FakeChannels : IChannelClient, IDisposable
{
    private static readonly Lazy<AlertSettings> Defaults = new(() => SettingsOf(""));

    private readonly string folder = System.IO.Directory.CreateTempSubdirectory("dcron-channels-").FullName;
    private readonly Reloadable<AlertSettings> files = new(Defaults.Value);
    private readonly Lock gate = new();
    private long version;

    public FakeChannels()
    {
        Copy = new ChannelReplica(
            new ChannelFiles(folder, () => Path.Combine(folder, "keys"), NullLogger.Instance),
            TimeProvider.System
        );
        Directory = new ChannelDirectory(files, Copy, NullLogger<ChannelDirectory>.Instance);
        var ops = new ManagedChannel("ops", ChannelField.EmptyValues.Add("type", "slack"))
        {
            UpdatedAt = FakeClient.Now,
        };
        Apply(
            new ChannelCommand.Put(
                Copy.GetOrCreateKey()
                    .EncryptCredentials(ops, ChannelField.EmptyValues.Add("url", "https://hooks.example.org/hush")),
                []
            )
        );
    }

    public ChannelReplica Copy { get; }

    public ChannelDirectory Directory { get; }

    public void Reload(string hocon) => files.Set(SettingsOf(hocon));

    public Task WaitUntilLoadedAsync(CancellationToken cancel) => Task.CompletedTask;

    public Task<ChannelAnswer> SendAsync(ChannelCommand command, CancellationToken cancel) =>
        Task.FromResult(Apply(command));

    public ChannelAnswer Apply(ChannelCommand command)
    {
        lock (gate)
        {
            var channels = Copy.Current.Value.Channels;
            var (entry, refusal) = ChannelRules.EvaluateCommand(channels, command, ++version);
            Copy.Apply(new ChannelsUpdate(0, 1, version, entry.ApplyTo(channels), ImmutableArray<ChannelKey>.Empty));
            return new ChannelAnswer(!entry.IsEmpty, refusal);
        }
    }

    // This method can be called repeatedly, because the DI container disposes the object once per registered service.
    public void Dispose()
    {
        if (System.IO.Directory.Exists(folder))
            System.IO.Directory.Delete(folder, recursive: true);
    }

    private static AlertSettings SettingsOf(string hocon)
    {
        using var loading = new TestConfigLoader().WithConfig("single.conf");
        return (hocon.Length > 0 ? loading.WithFile("a.conf", hocon) : loading).Load().Alerts;
    }
}
