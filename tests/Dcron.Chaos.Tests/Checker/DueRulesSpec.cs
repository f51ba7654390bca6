using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Tests.Checker;

public sealed class DueRulesSpec
{
    private static readonly Exclusion From20To25 = new(
        "freeze",
        "",
        Period: 60,
        Offset: 20,
        Length: 5,
        Blackout: false
    );

    [Fact]
    public void Accepts_a_skip_caused_by_a_calendar_exclusion() =>
        Assert.Empty(
            WithExclusion()
                .WithoutDueTime(20)
                .WithAccounting(20, "Skipped", "calendar 'freeze': its window")
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_start_of_an_excluded_due_time() =>
        Assert.Equal(["excluded"], WithExclusion().GetViolatedRules());

    [Fact]
    public void Reports_a_backfill_of_an_excluded_due_time() =>
        Assert.Equal(
            ["excluded"],
            WithExclusion()
                .WithoutDueTime(20)
                .WithRun(20, 27, 28, suffix: "b1", trigger: "backfill")
                .WithAccounting(20, "Succeeded")
                .GetViolatedRules()
        );

    [Fact]
    public void Allows_a_manual_run_during_a_calendar_exclusion() =>
        Assert.Empty(
            WithExclusion()
                .WithoutDueTime(20)
                .WithAccounting(20, "Skipped", "calendar 'freeze': its window")
                .WithCall(Requests.Run("m1", 21))
                .WithRun(21, 21, 22, suffix: "m1")
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_an_excluded_due_time_without_a_record() =>
        Assert.Equal(["identity"], WithExclusion().WithoutDueTime(20).GetViolatedRules());

    [Fact]
    public void Reports_an_excluded_due_time_skipped_for_another_reason() =>
        Assert.Equal(
            ["excluded"],
            WithExclusion().WithoutDueTime(20).WithAccounting(20, "Skipped", "misfire: skip").GetViolatedRules()
        );

    [Fact]
    public void Reports_a_calendar_skip_of_a_due_time_that_is_not_excluded() =>
        Assert.Equal(
            ["excluded"],
            WithExclusion()
                .WithoutDueTime(20)
                .WithAccounting(20, "Skipped", "calendar 'freeze': its window")
                .WithoutDueTime(30)
                .WithAccounting(30, "Skipped", "calendar 'freeze': its window")
                .GetViolatedRules()
        );

    [Fact]
    public void Accepts_a_start_at_the_jittered_time() =>
        Assert.Empty(WithJitter().WithoutDueTime(20).WithRun(20, 24, 25).WithJitteredStart(20, 24).GetViolatedRules());

    [Fact]
    public void Reports_a_start_before_the_jittered_time() =>
        Assert.Equal(
            ["jitter"],
            WithJitter().WithoutDueTime(20).WithRun(20, 21, 25).WithJitteredStart(20, 24).GetViolatedRules()
        );

    [Fact]
    public void Reports_a_start_outside_the_jitter_window() =>
        Assert.Equal(
            ["jitter"],
            WithJitter().WithoutDueTime(20).WithRun(20, 25, 26).WithJitteredStart(20, 25).GetViolatedRules()
        );

    private static EvidenceBuilder WithExclusion() => EvidenceBuilder.Clean(j => j with { Exclusion = From20To25 });

    private static EvidenceBuilder WithJitter() =>
        EvidenceBuilder.Clean(j => j with { Jitter = TimeSpan.FromSeconds(5) });
}
