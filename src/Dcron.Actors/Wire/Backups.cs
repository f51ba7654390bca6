using Google.Protobuf;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Backup pages and restore commands.
internal static partial class WireMapper
{
    public static Proto.BackupPage ToProto(TokenCommand.Restore asked) =>
        ToProto(new BackupPage { Tokens = asked.Tokens });

    public static TokenCommand.Restore ToRestoreTokensCommand(Proto.BackupPage page) => new(ToCore(page).Tokens);

    public static Proto.BackupPage ToProto(RestoreIncidents asked) =>
        ToProto(new BackupPage { Troubles = asked.Incidents });

    public static RestoreIncidents ToRestoreIncidentsCommand(Proto.BackupPage page) => new(ToCore(page).Troubles);

    /// <summary>Omits the definition, which the enclosing message carries.</summary>
    public static Proto.JobState? ToProtoWithoutDefinition(JobState? job)
    {
        var proto = job?.ToProto();
        proto?.Definition = null;
        return proto;
    }

    public static JobState? ToCoreWithDefinition(Proto.JobState? job, Proto.JobDefinition definition)
    {
        job?.Definition = definition;
        return job?.ToCore();
    }

    public static Proto.ReadBackup ToProto(ReadBackup asked) =>
        new()
        {
            Part = (int)asked.Part,
            Partition = asked.Partition,
            After = asked.AfterJob?.Value ?? "",
        };

    public static ReadBackup ToCore(Proto.ReadBackup asked) =>
        new(RequireDefined((BackupPart)asked.Part), asked.Partition, ToJobIdOrNull(asked.After));

    public static Proto.BackupPage ToProto(BackupPage page) =>
        new()
        {
            Drains = Encode(new Drains(0, page.Drains)),
            Pauses = Encode(new PauseRules(0, page.Pauses)),
            Tokens = Encode(new TokenEntry(page.Tokens, [])),
            Calendars = { page.Calendars.ToProtoItems(calendar => calendar.ToProto().ToByteString()) },
            Channels = Encode(new ChannelEntry(page.Channels, [])),
            Jobs = { page.Jobs.ToProtoItems(job => Encode(job)) },
            Troubles = Encode(new AlertEntry { Watches = page.Troubles }),
            UnderWay = { page.UnderWay.ToProtoItems(id => id.ToString()) },
            Next = page.Next?.Value ?? "",
        };

    public static BackupPage ToCore(Proto.BackupPage page) =>
        new()
        {
            Drains = Decode<Drains>(page.Drains).Nodes,
            Pauses = Decode<PauseRules>(page.Pauses).Rules,
            Tokens = Decode<TokenEntry>(page.Tokens).Kept,
            Calendars = page.Calendars.ToCoreItems(bytes => Proto.Calendar.Parser.ParseFrom(bytes).ToCore()),
            Channels = Decode<ChannelEntry>(page.Channels).Saved,
            Jobs = page.Jobs.ToCoreItems(Decode<JobState>),
            Troubles = Decode<AlertEntry>(page.Troubles).Watches,
            UnderWay = page.UnderWay.ToCoreItems(id => ExecutionId.Parse(id)),
            Next = ToJobIdOrNull(page.Next),
        };

    private static JobId? ToJobIdOrNull(string name) => name.Length == 0 ? null : ToJobId(name);

    private static ByteString Encode(object stored) =>
        UnsafeByteOperations.UnsafeWrap(WireTable.ByType[stored.GetType()].Serialize(stored));

    private static T Decode<T>(ByteString bytes) => (T)WireTable.ByType[typeof(T)].Deserialize(bytes.ToByteArray());
}
