using System.Collections.Frozen;
using Google.Protobuf;

namespace Dcron.Actors.Wire;

/// <summary>A type that may be sent between nodes or persisted, with its manifest and serializers.</summary>
internal sealed record WireType(string Manifest, Type Type, Func<object, byte[]> Write, Func<byte[], object> Read)
{
    public static bool IsMalformed(Exception e) =>
        e is Google.Protobuf.InvalidProtocolBufferException or System.Runtime.Serialization.SerializationException;
}

/// <summary>
/// Every type that may be sent between nodes or persisted. All others are rejected. Never change a manifest or reuse it
/// for another type. Job events, orders, reports and updates are sent only inside their batches.
/// </summary>
internal static class WireTable
{
    public static readonly ImmutableArray<WireType> Rows = ListRows();

    public static readonly FrozenDictionary<Type, WireType> ByType = Rows.ToFrozenDictionary(row => row.Type);

    public static readonly FrozenDictionary<string, WireType> ByManifest = Rows.ToFrozenDictionary(row => row.Manifest);

    // A method, because with analyzers the compiler binds a field initializer again for each row, which takes over a
    // minute.
    private static ImmutableArray<WireType> ListRows() =>
        [
            // The journal and its snapshots.
            Journal.PartitionEntries.Events("pe"),
            Journal.PartitionEntries.Snapshots("ps"),
            Row("ks", WireMapper.ToProto, Proto.KeeperSnapshot.Parser, WireMapper.ToCore),
            Row("te", WireMapper.ToProto, Proto.TermEntered.Parser, WireMapper.ToCore),
            Row("tb", WireMapper.ToProto, Proto.TermBegan.Parser, WireMapper.ToCore),
            Row("cc", WireMapper.ToProto, Proto.ClusterCreated.Parser, WireMapper.ToCore),
            Row("ss", WireMapper.ToProto, Proto.SchedulerSnapshot.Parser, WireMapper.ToCore),
            Row("pn", WireMapper.ToProto, Proto.ParentsNoted.Parser, WireMapper.ToCore),
            Row("js", WireMapper.ToProto, Proto.JobState.Parser, WireMapper.ToCore),
            Row("jd", WireMapper.ToProto, Proto.JobDefinition.Parser, WireMapper.ToCore),
            // Scheduler and executor.
            Row("he", WireMapper.ToProto, Proto.Hello.Parser, WireMapper.ToCore),
            Row("lr", WireMapper.ToProto, Proto.LedgerReport.Parser, WireMapper.ToCore),
            Row("ob", WireMapper.ToProto, Proto.OrderBatch.Parser, WireMapper.ToCore),
            Row("ot", WireMapper.ToProto, Proto.OrdersTaken.Parser, WireMapper.ToCore),
            Row("rb", WireMapper.ToProto, Proto.ReportBatch.Parser, WireMapper.ToCore),
            Row("pr", WireMapper.ToProto, Proto.PulseRequest.Parser, WireMapper.ToCore),
            Row("dn", WireMapper.ToProto, Proto.DrainNotice.Parser, WireMapper.ToCore),
            Row("ctr", WireMapper.ToProto, Proto.CrontabReport.Parser, WireMapper.ToCore),
            Row("cto", WireMapper.ToProto, Proto.CrontabOrders.Parser, WireMapper.ToCore),
            Row("pu", WireMapper.ToProto, Proto.Pulse.Parser, WireMapper.ToCore),
            // Between crash detectors.
            Row("cw", WireMapper.ToProto, Proto.PortRefused.Parser, WireMapper.ToCore),
            // Scheduler to watchdogs.
            Row("sb", WireMapper.ToProto, Proto.SchedulerBeat.Parser, WireMapper.ToCore),
            // History.
            Ends.RecordBatches.Row("ra"),
            Row("ar", WireMapper.ToProto, Proto.AttemptsRecorded.Parser, WireMapper.ToCore),
            Row("rs", WireMapper.ToProto, Proto.RecordFromScheduler.Parser, WireMapper.ToCore),
            Row("sr", WireMapper.ToProto, Proto.SchedulerRecorded.Parser, WireMapper.ToCore),
            Row("rat", WireMapper.ToProto, Proto.AttemptRecord.Parser, WireMapper.ToCore),
            Row("rsk", WireMapper.ToProto, Proto.SkipRecord.Parser, WireMapper.ToCore),
            Row("le", WireMapper.ToProto, Proto.ListExecutions.Parser, WireMapper.ToCore),
            Row("el", WireMapper.ToProto, Proto.ExecutionsListed.Parser, WireMapper.ToCore),
            Row("xs", WireMapper.ToProto, Proto.SearchExecutions.Parser, WireMapper.ToCore),
            Row("xc", WireMapper.ToProto, Proto.ReadChart.Parser, WireMapper.ToCore),
            Row("xd", WireMapper.ToProto, Proto.ChartRead.Parser, WireMapper.ToCore),
            Row("fe", WireMapper.ToProto, Proto.FindExecution.Parser, WireMapper.ToCore),
            Row("ef", WireMapper.ToProto, Proto.ExecutionFound.Parser, WireMapper.ToCore),
            Row("rr", WireMapper.ToProto, Proto.ReadRange.Parser, WireMapper.ToCore),
            Row("rd", WireMapper.ToProto, Proto.RangeRead.Parser, WireMapper.ToCore),
            Row("hsq", WireMapper.ToProto, Proto.ReadSummary.Parser, WireMapper.ToCore),
            Row("hsa", WireMapper.ToProto, Proto.SummaryRead.Parser, WireMapper.ToCore),
            Row("hde", WireMapper.ToProto, Proto.DeleteHistory.Parser, WireMapper.ToCore),
            Row("hdo", WireMapper.ToProto, Proto.DeleteOutput.Parser, WireMapper.ToCore),
            Row("hod", WireMapper.ToProto, Proto.OutputDeleted.Parser, WireMapper.ToCore),
            Row("hdd", WireMapper.ToProto, Proto.HistoryDeleted.Parser, WireMapper.ToCore),
            Row("hf", WireMapper.ToProto, Proto.HistoryFailed.Parser, WireMapper.ToCore),
            Row("hha", WireMapper.ToProto, Proto.AskHistoryHealth.Parser, WireMapper.ToCore),
            Row("hhh", WireMapper.ToProto, Proto.HistoryHealth.Parser, WireMapper.ToCore),
            // Live output.
            Row("oq", WireMapper.ToProto, Proto.AskOutput.Parser, WireMapper.ToCore),
            Row("oa", WireMapper.ToProto, Proto.OutputRead.Parser, WireMapper.ToCore),
            // Commands and replies.
            Row("cp", WireMapper.ToProto, Proto.PutJob.Parser, WireMapper.ToCore),
            Row("cd", WireMapper.ToProto, Proto.DeleteJob.Parser, WireMapper.ToCore),
            Row("ch", WireMapper.ToProto, Proto.PauseJob.Parser, WireMapper.ToCore),
            Row("cr", WireMapper.ToProto, Proto.ResumeJob.Parser, WireMapper.ToCore),
            Row("cx", WireMapper.ToProto, Proto.RunJob.Parser, WireMapper.ToCore),
            Row("cms", WireMapper.ToProto, Proto.MarkSucceeded.Parser, WireMapper.ToCore),
            Row("ck", WireMapper.ToProto, Proto.KillExecution.Parser, WireMapper.ToCore),
            Row("rk", WireMapper.ToProto, Proto.KillAccepted.Parser, WireMapper.ToCore),
            Row("cbf", WireMapper.ToProto, Proto.BackfillJob.Parser, WireMapper.ToCore),
            Row("cbc", WireMapper.ToProto, Proto.CancelBackfill.Parser, WireMapper.ToCore),
            Row("crt", WireMapper.ToProto, Proto.RestartTally.Parser, WireMapper.ToCore),
            Row("crc", WireMapper.ToProto, Proto.ResetClock.Parser, WireMapper.ToCore),
            Row("rc", WireMapper.ToProto, Proto.Accepted.Parser, WireMapper.ToCore),
            Row("rx", WireMapper.ToProto, Proto.RunAccepted.Parser, WireMapper.ToCore),
            Row("rn", WireMapper.ToProto, Proto.NotFound.Parser, WireMapper.ToCore),
            Row("rf", WireMapper.ToProto, Proto.Refused.Parser, WireMapper.ToCore),
            Row("jx", WireMapper.ToProto, Proto.JobDiffers.Parser, WireMapper.ToCore),
            // Label and global pauses.
            Row("plr", WireMapper.ToProto, Proto.PauseRules.Parser, WireMapper.ToCore),
            Row("pls", WireMapper.ToProto, Proto.SetPause.Parser, WireMapper.ToCore),
            Row("pll", WireMapper.ToProto, Proto.LiftPause.Parser, WireMapper.ToCore),
            Row("pla", WireMapper.ToProto, Proto.PauseAnswer.Parser, WireMapper.ToCore),
            // Drains, and a node's attempts.
            Row("nl", WireMapper.ToProto, Proto.Drains.Parser, WireMapper.ToCore),
            Row("nd", WireMapper.ToProto, Proto.DrainNode.Parser, WireMapper.ToCore),
            Row("nu", WireMapper.ToProto, Proto.UndrainNode.Parser, WireMapper.ToCore),
            Row("na", WireMapper.ToProto, Proto.DrainAnswer.Parser, WireMapper.ToCore),
            Row("nq", WireMapper.ToProto, Proto.AskAttempts.Parser, WireMapper.ToCore),
            Row("nw", WireMapper.ToProto, Proto.NodeAttempts.Parser, WireMapper.ToCore),
            // Reloaded tags and settings.
            Row("nrl", WireMapper.ToProto, Proto.MemberReloaded.Parser, WireMapper.ToCore),
            // Nodes that leave.
            Row("nx", WireMapper.ToProto, Proto.Depart.Parser, WireMapper.ToCore),
            Row("ny", WireMapper.ToProto, Proto.Departing.Parser, WireMapper.ToCore),
            Row("nz", WireMapper.ToProto, Proto.DownNodes.Parser, WireMapper.ToCore),
            // Membership.
            Row("mq", WireMapper.ToProto, Proto.AskMembership.Parser, WireMapper.ToCore),
            Row("ms", WireMapper.ToProto, Proto.MembershipSaid.Parser, WireMapper.ToCore),
            // Linked executors.
            Row("lkc", WireMapper.ToProto, Proto.RollChange.Parser, WireMapper.ToCore),
            Row("lkr", WireMapper.ToProto, Proto.RollTold.Parser, WireMapper.ToCore),
            Row("lkl", WireMapper.ToProto, Proto.LinesTold.Parser, WireMapper.ToCore),
            Row("lkv", WireMapper.ToProto, Proto.HubView.Parser, WireMapper.ToCore),
            Row("lkh", WireMapper.ToProto, Proto.LinkCall.Parser, WireMapper.ToCore),
            Row("lka", WireMapper.ToProto, Proto.LinkAdmitted.Parser, WireMapper.ToCore),
            Row("lkn", WireMapper.ToProto, Proto.LinkRefused.Parser, WireMapper.ToCore),
            Row("lkf", WireMapper.ToProto, Proto.LinkFarewell.Parser, WireMapper.ToCore),
            Row("lkq", WireMapper.ToProto, Proto.AskLinked.Parser, WireMapper.ToCore),
            // Callers and their tokens.
            Row("aob", WireMapper.ToProto, Proto.OnBehalf.Parser, WireMapper.ToCore),
            Row("ate", WireMapper.ToProto, Proto.TokenEntry.Parser, WireMapper.ToCore),
            Row("atc", WireMapper.ToProto, Proto.CreateToken.Parser, WireMapper.ToCore),
            Row("atb", WireMapper.ToProto, Proto.BeginSession.Parser, WireMapper.ToCore),
            Row("ato", WireMapper.ToProto, Proto.AdoptToken.Parser, WireMapper.ToCore),
            Row("atr", WireMapper.ToProto, Proto.RevokeToken.Parser, WireMapper.ToCore),
            Row("atl", WireMapper.ToProto, Proto.ListTokens.Parser, WireMapper.ToCore),
            Row("ata", WireMapper.ToProto, Proto.TokenAnswer.Parser, WireMapper.ToCore),
            Row("atf", WireMapper.ToProto, Proto.FollowTokens.Parser, WireMapper.ToCore),
            Row("att", WireMapper.ToProto, Proto.TokensTold.Parser, WireMapper.ToCore),
            // The queue for slots.
            Row("qla", WireMapper.ToProto, Proto.AskQueue.Parser, WireMapper.ToCore),
            Row("qls", WireMapper.ToProto, Proto.QueueShown.Parser, WireMapper.ToCore),
            // Queries and views.
            Row("fj", WireMapper.ToProto, Proto.FindJob.Parser, WireMapper.ToCore),
            Row("jf", WireMapper.ToProto, Proto.JobFound.Parser, WireMapper.ToCore),
            Row("lj", WireMapper.ToProto, Proto.ListJobs.Parser, WireMapper.ToCore),
            Row("jl", WireMapper.ToProto, Proto.JobsListed.Parser, WireMapper.ToCore),
            Row("ao", WireMapper.ToProto, Proto.AskOpen.Parser, WireMapper.ToCore),
            Row("of", WireMapper.ToProto, Proto.OpenFound.Parser, WireMapper.ToCore),
            Row("ae", WireMapper.ToProto, Proto.AskEarlier.Parser, WireMapper.ToCore),
            Row("aef", WireMapper.ToProto, Proto.EarlierFound.Parser, WireMapper.ToCore),
            Row("sh", WireMapper.ToProto, Proto.ShowScheduler.Parser, WireMapper.ToCore),
            Row("sn", WireMapper.ToProto, Proto.SchedulerShown.Parser, WireMapper.ToCore),
            Row("an", WireMapper.ToProto, Proto.AskNodes.Parser, WireMapper.ToCore),
            Row("ns", WireMapper.ToProto, Proto.NodesShown.Parser, WireMapper.ToCore),
            Row("vjp", WireMapper.ToProto, Proto.JobPage.Parser, WireMapper.ToCore),
            Row("vj", WireMapper.ToProto, Proto.JobView.Parser, WireMapper.ToCore),
            Row("vx", WireMapper.ToProto, Proto.ExecutionView.Parser, WireMapper.ToCore),
            Row("va", WireMapper.ToProto, Proto.AccountingEntry.Parser, WireMapper.ToCore),
            Row("vn", WireMapper.ToProto, Proto.NodeView.Parser, WireMapper.ToCore),
            Row("vc", WireMapper.ToProto, Proto.ClusterView.Parser, WireMapper.ToCore),
            // Alerts.
            Row("ale", WireMapper.ToProto, Proto.AlertEntry.Parser, WireMapper.ToCore),
            Row("alq", WireMapper.ToProto, Proto.ShowAlerts.Parser, WireMapper.ToCore),
            Row("alt", WireMapper.ToProto, Proto.TestAlert.Parser, WireMapper.ToCore),
            Row("alr", WireMapper.ToProto, Proto.RecordAlerts.Parser, WireMapper.ToCore),
            Row("als", WireMapper.ToProto, Proto.AlertsShown.Parser, WireMapper.ToCore),
            Row("alk", WireMapper.ToProto, Proto.AcknowledgeAlerts.Parser, WireMapper.ToCore),
            Row("sia", WireMapper.ToProto, Proto.AddSilence.Parser, WireMapper.ToCore),
            Row("ado", WireMapper.ToProto, Proto.DeleteAlertOutput.Parser, WireMapper.ToCore),
            Row("sir", WireMapper.ToProto, Proto.RemoveSilence.Parser, WireMapper.ToCore),
            // Managed channels.
            Row("che", WireMapper.ToProto, Proto.ChannelEntry.Parser, WireMapper.ToCore),
            Row("chp", WireMapper.ToProto, Proto.PutChannel.Parser, WireMapper.ToCore),
            Row("chd", WireMapper.ToProto, Proto.DeleteChannel.Parser, WireMapper.ToCore),
            Row("chr", WireMapper.ToProto, Proto.RestoreChannels.Parser, WireMapper.ToCore),
            Row("cha", WireMapper.ToProto, Proto.ChannelAnswer.Parser, WireMapper.ToCore),
            Row("chu", WireMapper.ToProto, Proto.ChannelsUpdate.Parser, WireMapper.ToCore),
            Row("chc", WireMapper.ToProto, Proto.ChannelsConfirmed.Parser, WireMapper.ToCore),
            // Backups.
            Row("bkr", WireMapper.ToProto, Proto.ReadBackup.Parser, WireMapper.ToCore),
            Row("bkp", WireMapper.ToProto, Proto.BackupPage.Parser, WireMapper.ToCore),
            Row("bkt", WireMapper.ToProto, Proto.BackupPage.Parser, WireMapper.ToTokenRestore),
            Row("bka", WireMapper.ToProto, Proto.BackupPage.Parser, WireMapper.ToIncidentRestore),
            // The audit log.
            Row("auw", WireMapper.ToProto, Proto.WriteAudit.Parser, WireMapper.ToCore),
            Row("aur", WireMapper.ToProto, Proto.ReadAudit.Parser, WireMapper.ToCore),
            Row("aua", WireMapper.ToProto, Proto.AuditAnswer.Parser, WireMapper.ToCore),
            // The change log for undo.
            Row("udw", WireMapper.ToProto, Proto.RecordChanges.Parser, WireMapper.ToCore),
            Row("udl", WireMapper.ToProto, Proto.ListChanges.Parser, WireMapper.ToCore),
            Row("udf", WireMapper.ToProto, Proto.FindChange.Parser, WireMapper.ToCore),
            Row("uda", WireMapper.ToProto, Proto.ChangeAnswer.Parser, WireMapper.ToCore),
            Row("ude", WireMapper.ToProto, Proto.ChangeEntry.Parser, WireMapper.ToCore),
            Row("uds", WireMapper.ToProto, Proto.ChangeSnapshot.Parser, WireMapper.ToCore),
            // Partitions and projections.
            Row("pjf", WireMapper.ToProto, Proto.FollowJobs.Parser, WireMapper.ToCore),
            Row("pjt", WireMapper.ToProto, Proto.JobsTold.Parser, WireMapper.ToCore),
            // Calendars.
            Row("ke", WireMapper.ToProto, Proto.CalendarEntry.Parser, WireMapper.ToCore),
            Row("kp", WireMapper.ToProto, Proto.PutCalendar.Parser, WireMapper.ToCore),
            Row("ki", WireMapper.ToProto, Proto.ImportCalendar.Parser, WireMapper.ToCore),
            Row("kd", WireMapper.ToProto, Proto.DeleteCalendar.Parser, WireMapper.ToCore),
            Row("ka", WireMapper.ToProto, Proto.CalendarAccepted.Parser, WireMapper.ToCore),
            Row("kn", WireMapper.ToProto, Proto.CalendarNotFound.Parser, WireMapper.ToCore),
            Row("kr", WireMapper.ToProto, Proto.CalendarRefused.Parser, WireMapper.ToCore),
            Row("kf", WireMapper.ToProto, Proto.FindCalendar.Parser, WireMapper.ToCore),
            Row("kg", WireMapper.ToProto, Proto.CalendarFound.Parser, WireMapper.ToCore),
            Row("kl", WireMapper.ToProto, Proto.ListCalendars.Parser, WireMapper.ToCore),
            Row("km", WireMapper.ToProto, Proto.CalendarsListed.Parser, WireMapper.ToCore),
            // Trust and certificates.
            Row("trb", WireMapper.ToProto, Proto.TrustBook.Parser, WireMapper.ToCore),
            Row("trc", WireMapper.ToProto, Proto.ClusterTrust.Parser, WireMapper.ToCore),
            Row("trr", WireMapper.ToProto, Proto.TrustReport.Parser, WireMapper.ToCore),
            Row("tra", WireMapper.ToProto, Proto.TrustAnswer.Parser, WireMapper.ToCore),
            Row("trs", WireMapper.ToProto, Proto.ShowTrust.Parser, WireMapper.ToCore),
            Row("tri", WireMapper.ToProto, Proto.InviteNode.Parser, WireMapper.ToCore),
            Row("trj", WireMapper.ToProto, Proto.AdmitNode.Parser, WireMapper.ToCore),
            Row("trv", WireMapper.ToProto, Proto.RevokeNode.Parser, WireMapper.ToCore),
            Row("tro", WireMapper.ToProto, Proto.RotateAuthority.Parser, WireMapper.ToCore),
            Row("trp", WireMapper.ToProto, Proto.ProposeAuthority.Parser, WireMapper.ToCore),
            // The event stream.
            Row("ub", WireMapper.ToProto, Proto.UpdateBatch.Parser, WireMapper.ToCore),
        ];

    public static WireType Row<TCore, TProto>(
        string manifest,
        Func<TCore, TProto> write,
        MessageParser<TProto> parser,
        Func<TProto, TCore> read
    )
        where TCore : class
        where TProto : IMessage<TProto> =>
        new(
            manifest,
            typeof(TCore),
            message => write((TCore)message).ToByteArray(),
            bytes => read(parser.ParseFrom(bytes))
        );
}
