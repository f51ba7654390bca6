using System.Text.Json.Nodes;
using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Dcron.Ui.Editor;

namespace Dcron.Ui.Tests.Editor;

public sealed class JobDraftSpec
{
    private const string Backup = """
        name: backup
        schedule: 0 3 * * *
        work:
          kind: shell
          command: backup.sh

        """;

    [Fact]
    public void Form_edits_appear_in_the_YAML()
    {
        var draft = JobDraft.ForNewJob();

        draft.Set("work.command", "backup.sh");
        draft.Set("schedule", "0 3 * * *");
        draft.Set("name", "backup");

        Assert.Equal(Backup, draft.Yaml);
        Assert.Empty(draft.Problems);
        Assert.Equal("backup", draft.Definition!.Name.Value);
    }

    [Fact]
    public void YAML_edits_appear_in_the_form()
    {
        var draft = JobDraft.ForNewJob();

        draft.SetYaml(Backup + "retry: {attempts: 3}\nlabels: {team: ops, on: 1}\n");

        Assert.Equal("backup.sh", draft.GetText("work.command"));
        Assert.Equal("3", draft.GetText("retry.attempts"));
        Assert.Equal([new("team", "ops"), new("on", "1")], draft.GetPairs("labels"));
        Assert.Equal("must be a string, not a number", draft.FindProblem("labels")!.Message);
    }

    [Fact]
    public void Preserves_fields_that_the_form_does_not_show()
    {
        var draft = JobDraft.ForNewJob();
        draft.SetYaml(Backup + "retry:\n  attempts: 3\n  jitter: 0.5\nsomething: new\n");

        draft.SetNumber("retry.attempts", "");
        draft.Set("description", "Nightly");

        Assert.Equal(
            "name: backup\ndescription: Nightly\nschedule: 0 3 * * *\nwork:\n  kind: shell\n  command: backup.sh\nretry:\n  jitter: 0.5\nsomething: new\n",
            draft.Yaml
        );
        Assert.Contains("is not a known field", draft.FindProblem("something")!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("jitterPerNode: true\n")]
    [InlineData("overlap: skip\ncooldown: 10m\n")]
    public void A_form_edit_preserves_a_field_that_can_only_be_edited_as_YAML(string field)
    {
        var draft = JobDraft.ForNewJob();
        draft.SetYaml(Backup + field);

        draft.Set("description", "Nightly");

        Assert.EndsWith(field, draft.Yaml, StringComparison.Ordinal);
    }

    [Fact]
    public void Removes_an_object_when_its_last_field_is_cleared()
    {
        var draft = JobDraft.ForNewJob();
        draft.SetYaml(Backup);

        draft.SetNumber("retry.attempts", "3");
        draft.SetNumber("retry.attempts", "");

        Assert.Equal(Backup, draft.Yaml);
    }

    [Fact]
    public void Remains_a_dependent_job_while_its_upstream_list_is_empty()
    {
        var draft = JobDraft.ForNewJob();
        draft.SetYaml("name: load\nafter: {jobs: [extract], on: failure}\n");

        draft.Set("after.jobs", (IReadOnlyList<string>)[]);
        draft.Set("after.on", "");

        Assert.True(draft.HasField("after"));
        Assert.NotNull(draft.FindProblem("after"));
    }

    [Fact]
    public void Form_edits_do_not_overwrite_incomplete_YAML()
    {
        var draft = JobDraft.ForNewJob();
        draft.SetYaml("name: [");

        draft.Set("description", "Nightly");
        draft.SetTopLevelFields(new JsonObject { ["after"] = new JsonObject() });

        Assert.Equal("name: [", draft.Yaml);
    }

    [Fact]
    public void Uses_the_crontab_line_name_until_the_user_sets_one()
    {
        var draft = JobDraft.ForNewJob();
        draft.ApplyCrontabLine(Line("b"));
        draft.ApplyCrontabLine(Line("backup"));
        Assert.Equal("backup", draft.GetText("name"));

        draft.Set("name", "mine");
        draft.ApplyCrontabLine(Line("backup-all"));

        Assert.Equal("mine", draft.GetText("name"));

        static JobDefinition Line(string name) =>
            CrontabReader.Read($"# dcron:name={name}\n0 3 * * * backup\n", new CrontabOptions()).Jobs[0].Definition;
    }

    [Theory]
    [InlineData("3", "retry:\n  attempts: 3\n")]
    [InlineData("3.", "retry:\n  attempts: \"3.\"\n")]
    [InlineData("many", "retry:\n  attempts: many\n")]
    public void Keeps_a_number_as_it_was_typed(string typed, string yaml)
    {
        var draft = JobDraft.ForNewJob();

        draft.SetNumber("retry.attempts", typed);

        Assert.EndsWith(yaml, draft.Yaml, StringComparison.Ordinal);
        Assert.Equal(typed, draft.GetText("retry.attempts"));
    }

    [Theory]
    [InlineData("name: [", "Invalid YAML: line")]
    [InlineData("", "A job must be a YAML mapping")]
    [InlineData("- name: a", "A job must be a YAML mapping")]
    [InlineData("name: a\n---\nname: b", "The YAML contains multiple documents")]
    public void Keeps_the_last_valid_document_while_the_YAML_is_invalid(string yaml, string why)
    {
        var draft = JobDraft.ForNewJob();
        draft.SetYaml(Backup);

        draft.SetYaml(yaml);

        Assert.StartsWith(why, draft.YamlError, StringComparison.Ordinal);
        Assert.Equal("backup.sh", draft.GetText("work.command"));
        Assert.Equal(yaml, draft.Yaml);
        Assert.Null(draft.Definition);
    }

    [Fact]
    public void Rejects_renaming_an_existing_job()
    {
        var draft = JobDraft.ForNewJob();
        draft.SetYaml(Backup);
        var edited = JobDraft.ForEdit(draft.Definition!);

        edited.SetYaml(Backup.Replace("backup\n", "restore\n", StringComparison.Ordinal));

        Assert.Contains(
            "does not match the name in the URL",
            edited.FindProblem("name")!.Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("*/5 * * * *")]
    [InlineData("@daily")]
    [InlineData("true")]
    [InlineData("on")]
    [InlineData("0755")]
    [InlineData("1e3")]
    [InlineData("~")]
    [InlineData("a: b # c")]
    [InlineData("- a")]
    [InlineData(" a ")]
    [InlineData("'a' \"b\" \\n")]
    [InlineData("one\ntwo")]
    [InlineData("one\ntwo\n")]
    [InlineData("one\n\n\n")]
    [InlineData("if a\nthen\n  b \"c\"\n\td\nfi\n")]
    [InlineData("  a\nb")]
    [InlineData("\n")]
    [InlineData("a \nb")]
    [InlineData("a\r\nb")]
    [InlineData("é 🎉 <b>&amp;</b>")]
    [InlineData("🎉\nb")]
    [InlineData("%d {{x}} [y] !z |")]
    public void Round_trips_any_text_through_YAML(string text)
    {
        var draft = JobDraft.ForNewJob();
        draft.Set("work.command", text);

        var again = JobDraft.ForNewJob();
        again.SetYaml(draft.Yaml);

        Assert.Null(again.YamlError);
        Assert.Equal(text, again.GetText("work.command"));
    }

    [Fact]
    public void Writes_a_multiline_script_as_a_literal_block()
    {
        var draft = JobDraft.ForNewJob();

        draft.Set("work.command", "set -e\nbackup.sh\n");

        Assert.Equal("work:\n  kind: shell\n  command: |\n    set -e\n    backup.sh\n", draft.Yaml);
    }

    [Fact]
    public void A_new_draft_uses_the_viewer_time_zone()
    {
        Assert.Equal("timezone: Europe/Berlin\nwork:\n  kind: shell\n", JobDraft.ForNewJob("Europe/Berlin").Yaml);
        Assert.Equal("work:\n  kind: shell\n", JobDraft.ForNewJob("UTC").Yaml);
    }

    [Fact]
    public void Reports_a_duplicate_name_before_saving()
    {
        var draft = JobDraft.ForNewJob(isTaken: name => name.Value == "backup");

        draft.Set("name", "backup");
        Assert.Equal("is already used by another job", draft.FindProblem("name")!.Message);

        draft.Set("name", "backup-2");
        Assert.Null(draft.FindProblem("name"));
    }

    [Fact]
    public void Lists_upstream_jobs_that_do_not_exist()
    {
        var draft = JobDraft.ForNewJob();
        draft.SetYaml("name: report\nafter: {jobs: [load, extarct, Not A Name]}\nwork: {kind: noop}\n");

        Assert.Equal(["extarct"], draft.FindMissingUpstreamJobs(job => job.Value == "load"));
    }

    [Fact]
    public void Copies_a_job_under_a_new_name()
    {
        var draft = JobDraft.ForNewJob();
        draft.SetYaml(Backup);

        var copy = JobDraft.CopyOf(draft.Definition!, JobId.Parse("backup-2"));

        Assert.Equal("backup-2", copy.GetText("name"));
        Assert.Equal(draft.Definition! with { Name = JobId.Parse("backup-2") }, copy.Definition);
    }

    [Fact]
    public void Only_a_new_job_on_all_nodes_gets_independent_nodes()
    {
        var draft = JobDraft.ForNewJob();
        draft.SetYaml(Backup);
        var edit = JobDraft.ForEdit(draft.Definition!);

        draft.SetNumber("target.nodes", "all");
        edit.SetNumber("target.nodes", "all");
        Assert.Equal((true, false), (draft.Definition!.Target.Independent, edit.Definition!.Target.Independent));

        draft.SetNumber("target.nodes", "");
        Assert.Equal(Backup, draft.Yaml);
        draft.Set("target.independent", true);
        Assert.Equal("target.independent", Assert.Single(draft.Problems).Field);
    }
}
