using Dcron.Core.Changes;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;

namespace Dcron.Core.Tests.Changes;

public sealed class ChangeHistorySpec
{
    private static readonly Caller Ada = new(CallerKind.Person, "ada", Role.Editor, []),
        Bob = new(CallerKind.Person, "bob", Role.Editor, []);

    private ChangeHistory history = new();
    private DateTimeOffset now = ForecastSamples.Now;
    private long stepIds;

    [Theory]
    [InlineData(2 * ChangeHistory.MaxChanges, 10)]
    [InlineData(40, 2 * 1024 * 1024)]
    public void A_caller_with_many_changes_evicts_only_their_own_oldest_changes(int changes, int bytes)
    {
        Apply(Update("quiet", Bob));
        for (var i = 0; i < changes; i++)
            Apply(Update($"c{i}", Ada, bytes: bytes));

        var kept = ListChangeIds(Ada);
        Assert.Equal(
            [.. Enumerable.Range(0, changes).Reverse().Take(kept.Count - 1).Select(i => $"c{i}"), "quiet"],
            kept
        );
        Assert.InRange(kept.Count, 2, Math.Min(changes - 1, ChangeHistory.MaxChanges));
        Assert.InRange(history.TotalBytes, 1, ChangeHistory.MaxTotalBytes);
    }

    [Fact]
    public void Finding_the_latest_change_skips_other_callers_and_fully_undone_changes()
    {
        var first = Update("first", Ada);
        var second = Update("second", Ada, steps: 2);
        Apply(first, second, Update("theirs", Bob));

        Apply(new ChangeUpdate(second.Header) { Reverted = [second.Steps[0].Id] });
        Assert.Equal("second", Find(FindChange.LatestChangeId)!.Header.Id);
        Apply(new ChangeUpdate(second.Header) { Reverted = [second.Steps[1].Id] });
        Assert.Equal("first", Find(FindChange.LatestChangeId)!.Header.Id);
        Assert.All(history.CreateSnapshot().Changes[1].Steps, step => Assert.Empty(step.Data));
    }

    [Fact]
    public void Ignores_a_duplicate_update_and_removes_a_change_whose_steps_are_all_withdrawn()
    {
        var update = Update("a", Ada, steps: 2);
        Apply(update, update);
        Assert.Equal(("Delete 2 jobs", 2), (Find("a")!.Title, history.CreateSnapshot().Changes[0].Steps.Length));

        Apply(new ChangeUpdate(update.Header) { Withdrawn = [.. update.Steps.Select(step => step.Id)] });
        Assert.Empty(ListChangeIds(Ada));
    }

    [Fact]
    public void An_oversized_change_is_recorded_without_its_steps_and_cannot_be_undone()
    {
        Apply(Update("small", Ada));
        for (var i = 0; i < 10; i++)
            Apply(Update("large", Ada, bytes: 2 * 1024 * 1024));

        Assert.True(Find(FindChange.LatestChangeId) is { Header.Id: "large", IsTooLarge: true, CanUndo: false });
        Assert.InRange(history.TotalBytes, 1, 2000);
    }

    [Fact]
    public void Steps_are_paged_after_restoring_from_a_snapshot()
    {
        var update = Update("a", Ada, steps: 5000, bytes: 500);
        Apply(update);
        history = new ChangeHistory(history.CreateSnapshot());

        var pages = new List<ChangeAnswer>();
        do pages.Add(history.Find(new FindChange(Ada, "a", WithSteps: true, pages.LastOrDefault()?.Next ?? 0), now));
        while (pages[^1].Next > 0);

        Assert.Equal(update.Steps, pages.SelectMany(page => page.Steps));
        Assert.All(pages, page =>
            Assert.InRange(page.Steps.Sum(step => step.EstimatedSizeBytes), 1, ChangeHistory.MaxPageBytes)
        );
    }

    [Fact]
    public void An_undo_locks_a_change_until_it_finishes_or_its_lease_expires()
    {
        var update = Update("a", Ada);
        Apply(update, Claim("one"), Claim("two"));
        Assert.Equal(("one", "undoing"), (Find("a")!.Undoing!.RunId, Find("a")!.State));

        now += ChangeHistory.ProgressReportTimeout;
        Assert.Equal("not undone", Find("a")!.State);
        Apply(Claim("two"), Claim("one", isOver: true));
        Assert.Equal(("two", "undoing"), (Find("a")!.Undoing!.RunId, Find("a")!.State));

        Apply(
            new ChangeUpdate(update.Header) { Reverted = [update.Steps[0].Id] },
            Claim("two", isOver: true),
            Claim("three")
        );
        Assert.Equal(("two", "undone"), (Find("a")!.Undoing!.RunId, Find("a")!.State));

        ChangeUpdate Claim(string run, bool isOver = false) =>
            new(update.Header) { Undoing = new ChangeProgress(run, 1) { IsOver = isOver } };
    }

    [Fact]
    public void A_caller_cannot_see_or_extend_a_change_made_with_wider_permissions()
    {
        var limited = Ada with { Labels = [new JobLabel("team", "web")] };
        Apply(
            Update("wide", Ada),
            Update("narrow", limited),
            Update("narrow", Ada),
            Update("narrow", limited with { Subject = "other" })
        );

        Assert.Equal(["narrow"], ListChangeIds(limited));
        Assert.Empty(ListChangeIds(limited with { Role = Role.Operator }));
        Assert.Empty(history.Find(new FindChange(limited, "wide", WithSteps: true), now).Steps);
        Assert.Equal(1, Find("narrow")!.Items);
    }

    [Fact]
    public void Changes_are_ordered_by_arrival_unless_an_update_was_delayed()
    {
        var delayed = Update("delayed", Ada);
        now += TimeSpan.FromSeconds(5);
        Apply(Update("fast clock", Ada));
        now -= TimeSpan.FromMilliseconds(500);
        Apply(Update("slow clock", Ada), delayed);

        Assert.Equal(["slow clock", "fast clock", "delayed"], ListChangeIds(Ada));
    }

    [Fact]
    public void Only_changes_before_a_gap_in_the_log_are_flagged_and_old_changes_expire()
    {
        history.Apply(new ChangeEntry(1, now, [Update("before", Ada)], HasGap: true));
        now += ChangeHistory.MaxAge;
        Apply(Update("after", Ada));
        Assert.Equal((true, false), (Find("before")!.PrecedesGap, Find("after")!.PrecedesGap));

        now += TimeSpan.FromSeconds(1);
        Assert.Equal(["after"], ListChangeIds(Ada));
        Apply();
        Assert.Single(history.CreateSnapshot().Changes);
    }

    private ChangeUpdate Update(string id, Caller caller, int steps = 1, int bytes = 10) =>
        new(new ChangeHeader(id, caller, "", now))
        {
            Steps =
            [
                .. Enumerable
                    .Range(0, steps)
                    .Select(_ => new RecordedStep(StepTarget.Job, $"j{++stepIds}", StepAction.Deleted, new('x', bytes))
                    {
                        Id = stepIds,
                    }),
            ],
        };

    private void Apply(params ChangeUpdate[] updates) =>
        history.Apply(new ChangeEntry(1, now, [.. updates], HasGap: false));

    private ChangeSummary? Find(string id) => history.Find(new FindChange(Ada, id), now).Changes.SingleOrDefault();

    private List<string> ListChangeIds(Caller caller) =>
        [.. history.List(new ListChanges(caller, int.MaxValue), now).Changes.Select(change => change.Header.Id)];
}
