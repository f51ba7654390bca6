using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

internal static class JobRevisions
{
    public static Verb Build(GlobalOptions options)
    {
        var name = JobName.Argument(options);
        var number = new Argument<long?>("revision") { Description = "Print the document of this revision alone, ready to be applied again.", Arity = ArgumentArity.ZeroOrOne };
        return new Verb(
            "revisions",
            "Lists what a job was defined as before, the latest first.",
            "dcron job revisions nightly-backup 3 > nightly-backup.json",
            options,
            async (parsed, session, cancel) =>
            {
                var job = parsed.GetRequiredValue(name);
                var earlier = (await session.Api.GetAsync(JobName.Path(job) + "/revisions", cancel)).Items("items").ToList();
                if (parsed.GetValue(number) is { } wanted) Print(session, Find(job, earlier, wanted));
                else session.Print(json => Write(json, earlier), earlier.Select(one => one.Text("revision")), () => Print(session.Terminal, earlier));
            })
        { name, number };
    }

    private static JsonElement Find(string job, List<JsonElement> earlier, long wanted)
    {
        var found = earlier.Find(one => one.Text("revision") == wanted.ToString(System.Globalization.CultureInfo.InvariantCulture));
        return found.Member("definition") ?? throw Failure.Refused(
            $"Revision {wanted} of '{job}' is not kept." + (earlier.Count == 0 ? " It has no earlier ones." : $" Kept are {string.Join(", ", earlier.Select(one => one.Text("revision")))}."), []);
    }

    private static void Print(Session session, JsonElement definition) =>
        session.Print(definition, [definition.Text("name")], () => JsonOutput.Print(session.Terminal, definition));

    private static void Print(Terminal terminal, List<JsonElement> earlier)
    {
        var grid = new Grid("Revision", "Until", "Schedule", "Zone");
        foreach (var one in earlier)
            if (one.Member("definition") is { } job) grid.Add(one.Text("revision"), one.Text("until"), JobList.Schedule(job), job.Text("timezone"));
        grid.Print(terminal);
        if (earlier.Count == 0) terminal.Note("It has never been changed, as far as is known.");
    }

    private static void Write(Utf8JsonWriter json, List<JsonElement> earlier)
    {
        json.WriteStartArray();
        foreach (var one in earlier) one.WriteTo(json);
        json.WriteEndArray();
    }
}
