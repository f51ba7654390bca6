using Dcron.Core.Stores;

namespace Dcron.Core.Tests.Rules;

public sealed class StoreComparisonSpec
{
    private static readonly StoreState Store = new("s", "", Epoch: 5);
    private static readonly StoreWitness Seen = new("s", Epoch: 5, Term: 3, Story.Noon) { Positions = [new("p", 10)] };
    private static readonly StoreComparison Intact = new(
        Store,
        3,
        Story.Noon,
        Seen,
        new Dictionary<string, long> { ["p"] = 10 }
    );
    private static readonly StoreComparison Behind = Intact with
    {
        Positions = new Dictionary<string, long> { ["p"] = 9 },
    };
    private static readonly RollbackNotice Notice = new(Story.Noon.AddSeconds(50), CatchUp: false, Paused: false);

    // The term begins at second 100. The result is the store's ID, its incident and the end of the missing window.
    private static readonly Dictionary<string, (StoreComparison Input, string Result)> Cases = new()
    {
        ["intact"] = (Intact, "s"),
        ["new node"] = (Behind with { Witness = null }, "s"),
        ["first upgrade"] = (Intact with { Stored = null, Witness = null }, "new"),
        ["identity dropped by an earlier release"] = (Intact with { Stored = null, LastTerm = 4 }, "s"),
        ["loss that was recovered from"] = (Behind with { Stored = Store with { Epoch = 6 } }, "s"),
        ["lost entry"] = (Behind, "s rolled-back 117"),
        ["lost entry of this process"] = (Behind with { IsWitnessComplete = true }, "s rolled-back 17"),
        ["witnessed by a wrong clock"] = (
            Behind with
            {
                IsWitnessComplete = true,
                Witness = Seen with { At = Story.Noon.AddYears(1) },
            },
            "s rolled-back 117"
        ),
        ["lost term"] = (Intact with { LastTerm = 2 }, "s rolled-back 117"),
        ["lost recovery"] = (Intact with { Stored = Store with { Epoch = 4 } }, "s rolled-back 117"),
        ["backup from before the upgrade"] = (Behind with { Stored = null }, "s rolled-back 117"),
        ["emptied"] = (Behind with { Stored = null, LastTerm = 0 }, "s emptied"),
        ["marked"] = (Intact with { Witness = null, Notice = Notice }, "s 67"),
        ["marked to catch up"] = (Behind with { Notice = Notice with { CatchUp = true } }, "s rolled-back"),
        ["forgotten mark"] = (Behind with { Notice = new(Story.Noon.AddDays(-9), true, false) }, "s rolled-back 117"),
        ["adopted"] = (Intact with { Witness = null, Notice = Notice with { Adopt = true } }, "new adopted 67"),
    };

    public static TheoryData<string> Names => [.. Cases.Keys];

    [Theory, MemberData(nameof(Names))]
    public void Decides_how_a_term_begins(string name)
    {
        var (store, rollback) = Cases[name]
            .Input.Decide("new", "", TimeSpan.FromSeconds(15), Story.Noon.AddSeconds(100));

        object?[] result = [store.Id, store.Incident?.Kind, (rollback?.Through - Story.Noon)?.TotalSeconds];
        Assert.Equal(Cases[name].Result, string.Join(' ', result.OfType<object>()));
    }

    [Theory]
    [InlineData("", "", null, false)]
    [InlineData("", "", "other", true)]
    [InlineData("", "c1", "s", false)]
    [InlineData("c1", "c1", null, false)]
    [InlineData("c1", "c1", "other", false)]
    [InlineData("c1", "c2", "s", false)]
    [InlineData("c1", "c2", null, true)]
    [InlineData("c1", "", null, true)]
    public void A_store_is_foreign_unless_the_certificate_or_the_witness_matches(
        string owner,
        string own,
        string? witnessed,
        bool isForeign
    ) =>
        Assert.Equal(
            isForeign,
            (Store with { Cluster = owner }).IsForeignTo(
                own,
                witnessed is null ? null : Seen with { Store = witnessed }
            )
        );

    [Fact]
    public void The_window_of_a_loss_that_an_executor_revealed_begins_before_the_last_term()
    {
        var revealed = Intact with
        {
            Witness = Seen.ToProofOfLoss(Behind.Positions),
            PreviousTermStartedAt = Story.Noon.AddHours(-1),
        };

        var incident = revealed.Decide("new", "", TimeSpan.Zero, Story.Noon.AddSeconds(1)).Store.Incident;

        Assert.Equal(Story.Noon.AddHours(-1), incident?.From);
    }

    [Theory]
    [InlineData(StoreWitness.MaxChanges - 1, "edit j18")]
    [InlineData(StoreWitness.MaxChanges, "possibly more, which no node recorded")]
    public void A_list_of_lost_changes_says_if_it_may_be_incomplete(int count, string end)
    {
        var changes = Enumerable.Range(0, count).Select(n => new WitnessedChange("p", 10, $"edit j{n}", $"j{n}"));
        var lossy = Behind with { Witness = Seen with { Changes = [.. changes] } };

        var incident = lossy.Decide("new", "", TimeSpan.Zero, Story.Noon).Store.Incident!;

        Assert.EndsWith(end, incident.DescribeRollback(), StringComparison.Ordinal);
        Assert.Equal(count, incident.Jobs.Length);
    }

    [Fact]
    public void Only_a_stream_that_lost_entries_dates_the_start_of_the_window()
    {
        var incident = Behind.Decide("new", "", TimeSpan.Zero, Story.Noon.AddSeconds(100)).Store.Incident!;

        incident = incident
            .WithAffectedJobs(["a"], "p", Story.Noon.AddSeconds(10))
            .WithAffectedJobs(["a", "b"], "intact", Story.Noon.AddSeconds(99));

        Assert.Equal(Story.Noon.AddSeconds(10), incident.From);
        Assert.Equal(["a", "b"], incident.Jobs);
    }
}
