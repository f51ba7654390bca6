using Akka.Persistence.Query;
using Dcron.Testing.Servers;

namespace Akka.Persistence.Etcd.Tests.Query;

/// <summary>Current and live queries for persistence ids.</summary>
public abstract class PersistenceIdsContract : ReadJournalContract
{
    [Fact]
    public async Task Current_query_returns_each_id_once_and_completes()
    {
        string[] ids = ["a", "b/c", "a%", "ä ö"];
        foreach (var id in ids)
            await CreateWriterAsync(id, "1", "2", "3");
        var found = await ReadAllAsync(Journal<ICurrentPersistenceIdsQuery>().CurrentPersistenceIds());
        Assert.Equal(ids.Order(StringComparer.Ordinal), found.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Current_query_is_empty_for_an_empty_store() =>
        Assert.Empty(await ReadAllAsync(Journal<ICurrentPersistenceIdsQuery>().CurrentPersistenceIds()));

    [Fact]
    public async Task Current_query_omits_ids_created_after_it_started()
    {
        foreach (var id in "abc")
            await CreateWriterAsync(id.ToString(), "1");
        var probe = Probe(Journal<ICurrentPersistenceIdsQuery>().CurrentPersistenceIds());
        var found = await probe.NextAsync(2);

        await CreateWriterAsync("d", "1");

        found.AddRange(await probe.NextAsync(1));
        Assert.Equal(["a", "b", "c"], found.Order());
        await probe.ExpectCompletionAsync();
    }

    [Fact]
    public async Task Live_query_emits_each_new_id_once()
    {
        var first = await CreateWriterAsync("one", "1");
        var probe = Probe(Journal<IPersistenceIdsQuery>().PersistenceIds());
        Assert.Equal("one", await probe.NextAsync());
        probe.RequestNext();

        await WriteAsync(first, "2", "3");
        await CreateWriterAsync("two", "1", "2");
        Assert.Equal("two", await probe.NextAsync());
        await CreateWriterAsync("three", "1");
        Assert.Equal("three", await probe.NextAsync());
        probe.Cancel();
    }
}
