using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Tests.Checker;

public sealed class DueRulesSpec
{
    private static readonly Exclusion From20To25 = new("freeze", "", Period: 60, Offset: 20, Length: 5, Blackout: false);

    [Fact]
    public void Accepts_a_skip_caused_by_a_calendar_exclusion() =>
        Assert.Empty(Excluding().Forget(20).Accounted(20, "Skipped", "calendar 'freeze': its window").Broken());

    [Fact]
    public void Reports_a_start_of_an_excluded_due_time() => Assert.Equal(["excluded"], Excluding().Broken());

    [Fact]
    public void Reports_a_backfill_of_an_excluded_due_time() =>
        Assert.Equal(["excluded"], Excluding().Forget(20).Ran(20, 27, 28, suffix: "b1", trigger: "backfill").Accounted(20, "Succeeded").Broken());

    [Fact]
    public void Allows_a_manual_run_during_a_calendar_exclusion() =>
        Assert.Empty(Excluding().Forget(20).Accounted(20, "Skipped", "calendar 'freeze': its window").Asked(Requests.Run("m1", 21)).Ran(21, 21, 22, suffix: "m1").Broken());

    [Fact]
    public void Reports_an_excluded_due_time_without_a_record() => Assert.Equal(["identity"], Excluding().Forget(20).Broken());

    [Fact]
    public void Reports_an_excluded_due_time_skipped_for_another_reason() =>
        Assert.Equal(["excluded"], Excluding().Forget(20).Accounted(20, "Skipped", "misfire: skip").Broken());

    [Fact]
    public void Reports_a_calendar_skip_of_a_due_time_that_is_not_excluded() =>
        Assert.Equal(["excluded"], Excluding().Forget(20).Accounted(20, "Skipped", "calendar 'freeze': its window").Forget(30).Accounted(30, "Skipped", "calendar 'freeze': its window").Broken());

    [Fact]
    public void Accepts_a_start_at_the_jittered_time() => Assert.Empty(Jittered().Forget(20).Ran(20, 24, 25).StartsAt(20, 24).Broken());

    [Fact]
    public void Reports_a_start_before_the_jittered_time() => Assert.Equal(["jitter"], Jittered().Forget(20).Ran(20, 21, 25).StartsAt(20, 24).Broken());

    [Fact]
    public void Reports_a_start_outside_the_jitter_window() => Assert.Equal(["jitter"], Jittered().Forget(20).Ran(20, 25, 26).StartsAt(20, 25).Broken());

    private static Story Excluding() => Story.Clean(j => j with { Exclusion = From20To25 });

    private static Story Jittered() => Story.Clean(j => j with { Jitter = TimeSpan.FromSeconds(5) });
}
