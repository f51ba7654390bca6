using System.Text;
using Dcron.Core.Tests.Rules;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Jobs;

public sealed class EarlierDefinitionSpec
{
    [Fact]
    public void Keeps_the_latest_definitions_newest_first_and_ignores_unchanged_saves()
    {
        var story = Story.Create("0 0 * * *");
        for (var i = 1; i <= 13; i++)
        {
            story.At(i).Put(Story.Definition($"{i} 0 * * *"));
            story.Put(Story.Definition($"{i} 0 * * *"));
        }

        Assert.Equal([13L, 12, 11, 10, 9], story.Job.EarlierDefinitions.Select(e => e.Revision));
        var latest = story.Job.EarlierDefinitions[0];
        Assert.Equal(Story.Noon.AddSeconds(13), latest.Until);
        Assert.Equal(
            """{"name":"j","schedule":"12 0 * * *","work":{"kind":"shell","command":"true"}}""",
            Encoding.UTF8.GetString(latest.Document.AsSpan())
        );
    }

    [Fact]
    public void Keeps_no_definition_that_differs_only_in_description_or_labels()
    {
        var story = Story.Create("@hourly");
        for (var build = 1; build <= 3; build++)
            story.Put(
                Story.Definition("@hourly") with
                {
                    Description = $"Build {build}",
                    Labels = story.Job.Definition.Labels.SetItem("build", $"{build}"),
                }
            );
        Assert.Empty(story.Job.EarlierDefinitions);

        story.Put(Story.Definition("@daily"));

        Assert.Equal(4, Assert.Single(story.Job.EarlierDefinitions).Revision);
    }

    [Fact]
    public void Keeps_fewer_large_definitions_but_always_the_latest()
    {
        var story = Story.Create("@hourly");
        foreach (var size in (int[])[30_000, 30_001, 30_002, 500_000])
            story.Put(Story.Definition("@hourly") with { Work = new ShellWork { Command = new string('x', size) } });
        Assert.Equal([4L, 3], story.Job.EarlierDefinitions.Select(e => e.Revision));

        story.Put(Story.Definition("@hourly"));
        Assert.Equal([5L], story.Job.EarlierDefinitions.Select(e => e.Revision));
        story.Put(Story.Definition("@daily"));
        Assert.Equal([6L], story.Job.EarlierDefinitions.Select(e => e.Revision));
    }

    [Fact]
    public void A_recreated_job_has_no_earlier_definitions()
    {
        var story = Story.Create("@hourly");
        story.Put(Story.Definition("@daily"));
        story.Delete();
        story.Put(Story.Definition("@daily"));

        Assert.Empty(story.Job.EarlierDefinitions);
    }
}
