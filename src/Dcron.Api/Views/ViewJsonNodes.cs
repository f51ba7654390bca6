using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Dcron.Actors.Wire;
using Dcron.Core.Executions;
using Dcron.Core.Health;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Api.Views;

/// <summary>Nodes and the cluster as JSON.</summary>
internal static class ViewJsonNodes
{
    public static void Write(Utf8JsonWriter json, NodeView node)
    {
        json.WriteStartObject();
        WriteMembers(json, node);
        json.WriteEndObject();
    }

    /// <param name="attempts">Null: the node has no executor, or does not answer.</param>
    public static void Write(Utf8JsonWriter json, NodeView node, NodeAttempts? attempts)
    {
        // What the node has just said itself is newer than what it said last.
        var now = attempts is null ? node : node with { Armed = attempts.Armed, Running = attempts.Running, Queued = attempts.Queued };
        json.WriteStartObject();
        WriteMembers(json, now);
        if (attempts is null) json.WriteNull("attempts"u8);
        else
        {
            json.WriteStartArray("attempts"u8);
            foreach (var attempt in attempts.Items) Write(json, attempt);
            json.WriteEndArray();
        }

        json.WriteEndObject();
    }

    public static void Write(Utf8JsonWriter json, Drain? drain)
    {
        if (drain is null)
        {
            json.WriteNullValue();
            return;
        }

        json.WriteStartObject();
        json.WriteTime("at"u8, drain.At);
        json.WriteString("reason"u8, drain.Reason);
        json.WriteString("by"u8, drain.By);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, AttemptView attempt)
    {
        json.WriteStartObject();
        json.WriteString("executionId"u8, attempt.Id.Execution.ToString());
        json.WriteString("job"u8, attempt.Id.Execution.Job.Value);
        json.WriteNumber("attempt"u8, attempt.Id.Number);
        json.WriteString("state"u8, attempt.State.Word());
        json.WriteTime("startAt"u8, attempt.StartAt);
        json.WriteTime("startedAt"u8, attempt.StartedAt);
        json.WriteEndObject();
    }

    private static void WriteMembers(Utf8JsonWriter json, NodeView node)
    {
        json.WriteString("name"u8, node.Name);
        json.WriteString("address"u8, node.Address);
        ViewJsonJobs.WriteNames(json, "roles"u8, node.Roles);
        json.WriteStartObject("tags"u8);
        foreach (var (name, value) in node.Tags) json.WriteString(name, value);
        json.WriteEndObject();
        json.WriteString("status"u8, node.Status);
        WriteCount(json, "armed"u8, node.Armed);
        WriteCount(json, "running"u8, node.Running);
        WriteCount(json, "queued"u8, node.Queued);
        WriteCount(json, "maxRunning"u8, node.MaxRunning);
        json.WriteString("clockOffset"u8, node.ClockOffset is { } offset ? Milliseconds(offset) : null);
        json.WriteString("version"u8, node.Version);
        json.WriteString("warning"u8, node.Warning);
        json.WritePropertyName("drained"u8);
        Write(json, node.Drain);
        if (node.IsLinked) json.WriteBoolean("linked"u8, true);
        if (node.InheritsAllVariables) json.WriteBoolean("inheritsAllVariables"u8, true);
    }

    public static void Write(Utf8JsonWriter json, NodeGroup group)
    {
        json.WriteStartObject();
        json.WriteString("value"u8, group.Value);
        json.WriteNumber("nodes"u8, group.Nodes);
        json.WriteNumber("up"u8, group.Up);
        json.WriteNumber("drained"u8, group.Drained);
        json.WriteNumber("armed"u8, group.Armed);
        json.WriteNumber("running"u8, group.Running);
        json.WriteNumber("queued"u8, group.Queued);
        json.WriteEndObject();
    }

    public static void Write(Utf8JsonWriter json, ClusterView cluster, ImmutableArray<MembersSeen> seen)
    {
        json.WriteStartObject();
        json.WriteStartObject("scheduler"u8);
        json.WriteString("node"u8, cluster.SchedulerNode);
        json.WriteString("address"u8, cluster.SchedulerAddress);
        json.WriteNumber("term"u8, cluster.Term);
        json.WriteTime("since"u8, cluster.Since);
        json.WriteEndObject();
        json.WriteStartArray("members"u8);
        foreach (var node in cluster.Members) Write(json, node);
        json.WriteEndArray();
        json.WriteNumber("partitions"u8, cluster.Partitions);
        json.WriteStartArray("pauses"u8);
        foreach (var rule in cluster.Pauses) ViewJsonPauses.Write(json, rule);
        json.WriteEndArray();
        if (cluster.Stalls is { } stalls) WriteList(json, "stalls"u8, stalls, Write);
        WriteList(json, "terms"u8, cluster.Terms, Write);
        WriteList(json, "journals"u8, cluster.Journals, Write);
        WriteList(json, "seen"u8, seen, Write);
        json.WritePropertyName("membership"u8);
        Write(json, cluster.List);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, MemberList? list)
    {
        if (list is null)
        {
            json.WriteNullValue();
            return;
        }

        json.WriteStartObject();
        json.WriteNumber("number"u8, list.Number);
        ViewJsonJobs.WriteNames(json, "schedulers"u8, list.Members.Select(m => m.Name));
        WriteList(json, "changes"u8, list.Changes, Write);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, ListChange change)
    {
        json.WriteStartObject();
        json.WriteNumber("number"u8, change.Number);
        json.WriteTime("at"u8, change.At);
        json.WriteString("change"u8, ListChange.TextOf(change.Kind));
        ViewJsonJobs.WriteNames(json, "nodes"u8, change.Nodes.Select(n => n.Name));
        json.WriteString("by"u8, change.By);
        json.WriteString("reason"u8, change.Why);
        json.WriteEndObject();
    }

    private static void WriteList<T>(Utf8JsonWriter json, ReadOnlySpan<byte> name, ImmutableArray<T> items, Action<Utf8JsonWriter, T> write)
    {
        json.WriteStartArray(name);
        foreach (var item in items) write(json, item);
        json.WriteEndArray();
    }

    private static void Write(Utf8JsonWriter json, Stall stall)
    {
        json.WriteStartObject();
        json.WriteString("node"u8, stall.Node);
        json.WriteString("cause"u8, stall.Cause);
        json.WriteTime("since"u8, stall.Since);
        json.WriteString("detail"u8, stall.Detail);
        WriteList(json, "jobs"u8, stall.Jobs, (to, job) => to.WriteStringValue(job.Value));
        json.WriteString("remedy"u8, stall.Remedy);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, TermView term)
    {
        json.WriteStartObject();
        json.WriteNumber("term"u8, term.Term);
        json.WriteString("node"u8, term.Node);
        json.WriteTime("since"u8, term.Since);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, JournalView journal)
    {
        json.WriteStartObject();
        json.WriteString("id"u8, journal.Id);
        json.WriteNumber("sequenceNr"u8, journal.SequenceNr);
        json.WriteNumber("snapshot"u8, journal.Snapshot);
        json.WriteString("lastWrite"u8, journal.LastWrite is { } took ? Milliseconds(took) : null);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, MembersSeen seen)
    {
        json.WriteStartObject();
        json.WriteString("by"u8, seen.By);
        if (seen.Members is null) json.WriteNull("members"u8);
        else
        {
            json.WriteStartObject("members"u8);
            foreach (var (name, status) in seen.Members) json.WriteString(name, status);
            json.WriteEndObject();
        }

        json.WriteEndObject();
    }

    internal static void WriteCount(Utf8JsonWriter json, ReadOnlySpan<byte> name, int? count)
    {
        if (count is { } number) json.WriteNumber(name, number);
        else json.WriteNull(name);
    }

    internal static string Milliseconds(TimeSpan offset) =>
        ((long)Math.Round(offset.TotalMilliseconds)).ToString(CultureInfo.InvariantCulture) + "ms";
}
