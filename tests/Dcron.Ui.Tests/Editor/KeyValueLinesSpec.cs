using Dcron.Ui.Editor;

namespace Dcron.Ui.Tests.Editor;

public sealed class KeyValueLinesSpec
{
    private const string Job = "name: a\nschedule: '@daily'\nwork: {kind: shell, command: x}\n";

    [Theory]
    [InlineData("team=ops", "team", "ops")]
    [InlineData("team: ops", "team", "ops")]
    [InlineData(" team : ops ", "team", "ops")]
    [InlineData("team:ops", "team", "ops")]
    [InlineData("team=", "team", "")]
    [InlineData("k8s:app=web", "k8s:app", "web")]
    [InlineData("note=see: wiki", "note", "see: wiki")]
    [InlineData("Authorization: Basic YQ==", "Authorization", "Basic YQ==")]
    public void Parses_a_line_into_a_name_and_a_value(string line, string name, string value)
    {
        var draft = Draft(Job);

        draft.SetPairs("labels", line);

        Assert.Equal(KeyValuePair.Create(name, value), Assert.Single(draft.Definition!.Labels));
    }

    [Theory]
    [InlineData("labels", "team ops")]
    [InlineData("labels", "team:")]
    [InlineData("target.tags", "eu")]
    [InlineData("work.environment", "LANG")]
    public void Refuses_a_line_without_a_value_until_it_is_completed(string path, string line)
    {
        var draft = Draft(Job);

        draft.SetPairs(path, line);
        Assert.Null(draft.Definition);
        Assert.StartsWith($"Has no value for '{line}'", draft.ErrorFor(path));
        Assert.Equal(line, draft.GetPairsAsText(path));

        draft.SetPairs(path, "a=b");
        Assert.NotNull(draft.Definition);
    }

    [Fact]
    public void An_edit_of_another_line_keeps_a_name_that_contains_a_separator()
    {
        var draft = Draft(Job + "labels: {'team: ops': ''}\n");

        draft.SetPairs("labels", draft.GetPairsAsText("labels") + "\ncost: low");

        Assert.Equal([new("cost", "low"), new("team: ops", "")], draft.Definition!.Labels.ToList());
    }

    [Theory]
    [InlineData("two")]
    [InlineData("NaN")]
    public void Validation_reports_a_non_numeric_item_in_a_number_list(string word)
    {
        var draft = Draft(Job);

        draft.SetNumbers("work.successExitCodes", ["1", word]);

        Assert.Equal("work.successExitCodes[1]", Assert.Single(draft.Problems).Field);
    }

    private static JobDraft Draft(string yaml)
    {
        var draft = JobDraft.ForNewJob();
        draft.SetYaml(yaml);
        return draft;
    }
}
