using System.Text;
using Akka.Persistence.Etcd.Snapshot;
using Akka.Persistence.Hosting;

namespace Akka.Persistence.Etcd.Hosting;

/// <summary>Snapshot store options for Akka.Hosting. A null property keeps its value from
/// <c>akka.persistence.snapshot-store.etcd</c>.</summary>
public sealed class EtcdSnapshotOptions : SnapshotOptions
{
    /// <summary>Options with the defaults of the library.</summary>
    /// <param name="isDefaultPlugin">Whether this is the default snapshot store for persistent actors.</param>
    /// <param name="identifier">The last part of the plugin's id.</param>
    public EtcdSnapshotOptions(bool isDefaultPlugin = true, string identifier = "etcd")
        : base(isDefaultPlugin)
    {
        Identifier = identifier;
        Serializer = string.Empty;
    }

    /// <summary>The last part of the plugin's id.</summary>
    public override string Identifier { get; set; }

    /// <summary>The size in bytes of the chunks that snapshots are cut into.</summary>
    public int? ChunkSize { get; set; }

    /// <inheritdoc/>
    protected override Config InternalDefaultConfig =>
        EtcdPersistence.DefaultConfiguration.GetConfig(SnapshotSettings.Section);

    /// <inheritdoc/>
    protected override StringBuilder Build(StringBuilder sb)
    {
        if (ChunkSize is { } size)
            sb.AppendLine($"chunk-size = {size}B");
        return base.Build(sb);
    }
}
