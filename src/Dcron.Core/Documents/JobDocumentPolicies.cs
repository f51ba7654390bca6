using System.Text.Json;
using Dcron.Core.Definitions;
using Dcron.Core.Nodes;
using static Dcron.Core.Documents.JobDocumentFields;
using static Dcron.Core.Documents.JobDocumentWriter;

namespace Dcron.Core.Documents;

/// <summary>Reads and writes the owner, the target and the policies of a job document.</summary>
internal static class JobDocumentPolicies
{
    public static readonly TextRule TagValueRule = new(256, "eu", Empty: true);
    private static readonly TextRule OwnerRule = new(512, Empty: true);

    public static Owner ReadOwner(JsonObjectReader document)
    {
        if (document.ReadObject("owner", """{"name": "Ops", "email": "ops@example.org"}""") is not { } owner)
            return Owner.None;
        var read = new Owner(
            owner.ReadString("name", OwnerRule) ?? "",
            owner.ReadString("email", OwnerRule with { Example = "ops@example.org" }) ?? ""
        );
        owner.ReportUnknownMembers();
        return read;
    }

    public static void WriteOwner(Utf8JsonWriter writer, Owner owner)
    {
        if (owner == Owner.None)
            return;
        writer.WriteStartObject("owner");
        WriteText(writer, "name", owner.Name, "");
        WriteText(writer, "email", owner.Email, "");
        writer.WriteEndObject();
    }

    public static Target ReadTarget(JsonObjectReader document)
    {
        if (document.ReadObject("target", """{"tags": {"dc": "eu"}, "nodes": 1}""") is not { } target)
            return Target.AnyOneNode;
        var tags = target.ReadMap("tags", 50, TagValueRule, """{"dc": "eu"}""", WhyInvalidTagName)
            ?? ImmutableSortedDictionary<string, string>.Empty;
        int? nodes = 1;
        if (target.ReadRaw("nodes") is { ValueKind: JsonValueKind.String })
        {
            if (target.HasKeyword("nodes", JobDocumentWords.AllNodes))
                nodes = null;
            else
                target.AddProblem("nodes", "must be a whole number of at least 1, or 'all'", "1");
        }
        else
        {
            nodes = target.ReadInteger("nodes", 1, 10_000, 1) ?? 1;
        }

        var read = new Target(tags, nodes)
        {
            Place = target.ReadEnum("place", JobDocumentWords.Place) ?? PlacementPolicy.Random,
            Wait = target.ReadDuration("wait", TimeSpan.Zero, 30 * Day, "10m"),
        };
        target.ReportUnknownMembers();
        return read;
    }

    public static void WriteTarget(Utf8JsonWriter writer, Target target)
    {
        if (target == Target.AnyOneNode)
            return;
        writer.WriteStartObject("target");
        WriteMap(writer, "tags", target.Tags);
        if (target.Nodes is null)
            writer.WriteString("nodes", JobDocumentWords.AllNodes);
        else if (target.Nodes is > 1 and var nodes)
            writer.WriteNumber("nodes", nodes);
        if (target.Place != PlacementPolicy.Random)
            writer.WriteString("place", JobDocumentWords.Place.Format(target.Place));
        if (target.Wait is { } wait)
            writer.WriteString("wait", DurationText.Format(wait));
        writer.WriteEndObject();
    }

    public static MisfirePolicy ReadMisfire(JsonObjectReader document)
    {
        if (document.ReadObject("misfire", """{"policy": "latest", "window": "1h"}""") is not { } misfire)
            return MisfirePolicy.Default;
        var read = new MisfirePolicy(
            misfire.ReadEnum("policy", JobDocumentWords.CatchUp) ?? MisfirePolicy.Default.Policy,
            misfire.ReadDuration("window", Second, 366 * Day, "1h") ?? MisfirePolicy.Default.Window
        );
        misfire.ReportUnknownMembers();
        return read;
    }

    public static void WriteMisfire(Utf8JsonWriter writer, MisfirePolicy misfire)
    {
        if (misfire == MisfirePolicy.Default)
            return;
        writer.WriteStartObject("misfire");
        if (misfire.Policy != MisfirePolicy.Default.Policy)
            writer.WriteString("policy", JobDocumentWords.CatchUp.Format(misfire.Policy));
        WriteDuration(writer, "window", misfire.Window, MisfirePolicy.Default.Window);
        writer.WriteEndObject();
    }

    public static RetryPolicy ReadRetry(JsonObjectReader document)
    {
        if (document.ReadObject("retry", """{"attempts": 3, "delay": "10s"}""") is not { } retry)
            return RetryPolicy.None;
        var read = new RetryPolicy(
            retry.ReadInteger("attempts", 1, 100, 3) ?? RetryPolicy.None.Attempts,
            retry.ReadDuration("delay", TimeSpan.Zero, 30 * Day, "10s") ?? RetryPolicy.None.Delay,
            retry.ReadNumber("backoff", 1, 1000, "2") ?? RetryPolicy.None.Backoff,
            retry.ReadDuration("maxDelay", TimeSpan.Zero, 30 * Day, "1h") ?? RetryPolicy.None.MaxDelay
        )
        {
            Jitter = retry.ReadNumber("jitter", 0, 1, "0.2") ?? RetryPolicy.None.Jitter,
            OtherNode = retry.ReadBoolean("otherNode") ?? RetryPolicy.None.OtherNode,
        };
        retry.ReportUnknownMembers();

        // The delay would silently be cut to maxDelay.
        if (read.Delay > read.MaxDelay)
            retry.AddProblem(
                "maxDelay",
                $"is {DurationText.Format(read.MaxDelay)}, shorter than the delay of {DurationText.Format(read.Delay)}",
                DurationText.Format(read.Delay)
            );
        return read;
    }

    public static void WriteRetry(Utf8JsonWriter writer, RetryPolicy retry)
    {
        if (retry == RetryPolicy.None)
            return;
        writer.WriteStartObject("retry");
        if (retry.Attempts != RetryPolicy.None.Attempts)
            writer.WriteNumber("attempts", retry.Attempts);
        WriteDuration(writer, "delay", retry.Delay, RetryPolicy.None.Delay);
        if (!retry.Backoff.Equals(RetryPolicy.None.Backoff))
            writer.WriteNumber("backoff", retry.Backoff);
        WriteDuration(writer, "maxDelay", retry.MaxDelay, RetryPolicy.None.MaxDelay);
        if (retry.Jitter > 0)
            writer.WriteNumber("jitter", retry.Jitter);
        if (retry.OtherNode)
            writer.WriteBoolean("otherNode", true);
        writer.WriteEndObject();
    }

    public static HistoryPolicy ReadHistory(JsonObjectReader document)
    {
        if (document.ReadObject("history", """{"keep": 1000, "maxAge": "720h"}""") is not { } history)
            return HistoryPolicy.Default;
        var keep = history.ReadInteger("keep", 1, 1_000_000, 1000) ?? HistoryPolicy.Default.Keep;
        var unlimited = history.HasKeyword("maxAge", JobDocumentWords.NoLimit);
        var maxAge = unlimited
            ? null
            : history.ReadDuration("maxAge", Second, 36_500 * Day, "720h") ?? HistoryPolicy.Default.MaxAge;
        history.ReportUnknownMembers();
        return new HistoryPolicy(keep, maxAge);
    }

    public static void WriteHistory(Utf8JsonWriter writer, HistoryPolicy history)
    {
        if (history == HistoryPolicy.Default)
            return;
        writer.WriteStartObject("history");
        if (history.Keep != HistoryPolicy.Default.Keep)
            writer.WriteNumber("keep", history.Keep);
        if (history.MaxAge is null)
            writer.WriteString("maxAge", JobDocumentWords.NoLimit);
        else if (history.MaxAge != HistoryPolicy.Default.MaxAge)
            writer.WriteString("maxAge", DurationText.Format(history.MaxAge.Value));
        writer.WriteEndObject();
    }

    // The characters are restricted because tags are transmitted as name=value text.
    public static string? WhyInvalidTagName(string name) =>
        name.Length > 0 && name.All(c => char.IsLetterOrDigit(c) || c is '_' or '-' or '.' or '/')
            ? new TextRule(128).Validate(name)
            : "is not a valid tag name: expected letters, digits, '_', '-', '.' or '/'";
}
