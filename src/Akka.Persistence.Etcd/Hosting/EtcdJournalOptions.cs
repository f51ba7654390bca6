using System.Text;
using Akka.Persistence.Etcd.Journal;
using Akka.Persistence.Hosting;

namespace Akka.Persistence.Etcd.Hosting;

/// <summary>Journal options for Akka.Hosting. A null property keeps its value from
/// <c>akka.persistence.journal.etcd</c>.</summary>
public sealed class EtcdJournalOptions : JournalOptions
{
    /// <summary>Options with the defaults of the library.</summary>
    /// <param name="isDefaultPlugin">Whether this is the default journal for persistent actors.</param>
    /// <param name="identifier">The last part of the plugin's id.</param>
    public EtcdJournalOptions(bool isDefaultPlugin = true, string identifier = "etcd")
        : base(isDefaultPlugin)
    {
        Identifier = identifier;
        Serializer = string.Empty;
    }

    /// <summary>The last part of the plugin's id.</summary>
    public override string Identifier { get; set; }

    /// <summary>The maximum number of operations per transaction.</summary>
    public int? MaxOperations { get; set; }

    /// <summary>The maximum size of a transaction in bytes.</summary>
    public int? MaxTransactionSize { get; set; }

    /// <summary>The maximum number of concurrent transactions.</summary>
    public int? MaxInFlight { get; set; }

    /// <inheritdoc/>
    protected override Config InternalDefaultConfig =>
        EtcdPersistence.DefaultConfiguration.GetConfig(JournalSettings.Section);

    /// <inheritdoc/>
    protected override StringBuilder Build(StringBuilder sb)
    {
        if (MaxOperations is { } operations)
            sb.AppendLine($"max-operations = {operations}");
        if (MaxTransactionSize is { } size)
            sb.AppendLine($"max-transaction-size = {size}B");
        if (MaxInFlight is { } inFlight)
            sb.AppendLine($"max-in-flight = {inFlight}");
        return base.Build(sb);
    }
}
