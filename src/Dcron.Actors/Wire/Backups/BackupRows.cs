using Dcron.Core.Access;
using Dcron.Core.Alerts;
using Dcron.Core.Backups;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Google.Protobuf;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

/// <summary>The pages of a backup, and what restores them.</summary>
internal static class BackupRows
{
    public static WireType[] All =>
    [
        WireTable.Row<ReadBackup, Proto.ReadBackup>("bkr", ToProto, Proto.ReadBackup.Parser, ToCore),
        WireTable.Row<BackupPage, Proto.BackupPage>("bkp", ToProto, Proto.BackupPage.Parser, ToCore),
        WireTable.Row<TokenCommand.Restore, Proto.BackupPage>(
            "bkt", asked => ToProto(new BackupPage { Tokens = asked.Tokens }), Proto.BackupPage.Parser, page => new(ToCore(page).Tokens)),
        WireTable.Row<RestoreIncidents, Proto.BackupPage>(
            "bka", asked => ToProto(new BackupPage { Troubles = asked.Troubles }), Proto.BackupPage.Parser, page => new(ToCore(page).Troubles)),
    ];

    /// <summary>Without the definition, which stands beside it.</summary>
    public static Proto.JobState? Saved(JobState? job)
    {
        var proto = job?.ToProto();
        proto?.Definition = null;
        return proto;
    }

    public static JobState? Saved(Proto.JobState? job, Proto.JobDefinition definition)
    {
        job?.Definition = definition;
        return job?.ToCore();
    }

    private static Proto.ReadBackup ToProto(ReadBackup asked) =>
        new() { Part = (int)asked.Part, Partition = asked.Partition, After = asked.After?.Value ?? "" };

    private static ReadBackup ToCore(Proto.ReadBackup asked) => new(Known((BackupPart)asked.Part), asked.Partition, JobOrNone(asked.After));

    private static Proto.BackupPage ToProto(BackupPage page) => new()
    {
        Drains = Bytes(new Drains(0, page.Drains)),
        Pauses = Bytes(new PauseRules(0, page.Pauses)),
        Tokens = Bytes(new TokenEntry(page.Tokens, [])),
        Calendars = { page.Calendars.Write(calendar => calendar.ToProto().ToByteString()) },
        Jobs = { page.Jobs.Write(Bytes) },
        Troubles = Bytes(new AlertEntry { Watches = page.Troubles }),
        UnderWay = { page.UnderWay.Write(id => id.ToString()) },
        Next = page.Next?.Value ?? "",
    };

    private static BackupPage ToCore(Proto.BackupPage page) => new()
    {
        Drains = Of<Drains>(page.Drains).Nodes,
        Pauses = Of<PauseRules>(page.Pauses).Rules,
        Tokens = Of<TokenEntry>(page.Tokens).Kept,
        Calendars = page.Calendars.Read(bytes => Proto.Calendar.Parser.ParseFrom(bytes).ToCore()),
        Jobs = page.Jobs.Read(Of<JobState>),
        Troubles = Of<AlertEntry>(page.Troubles).Watches,
        UnderWay = page.UnderWay.Read(id => ExecutionId.Parse(id)),
        Next = JobOrNone(page.Next),
    };

    private static JobId? JobOrNone(string name) => name.Length == 0 ? null : Job(name);

    private static ByteString Bytes(object stored) => UnsafeByteOperations.UnsafeWrap(WireTable.ByType[stored.GetType()].Write(stored));

    private static T Of<T>(ByteString bytes) => (T)WireTable.ByType[typeof(T)].Read(bytes.ToByteArray());
}
