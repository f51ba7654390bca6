using Dcron.Cli.Contexts;
using Dcron.Cli.Output;
using Dcron.Contracts.Client;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Cli.Tests;

public sealed class KnownApiNodesSpec : IDisposable
{
    private readonly string path = Path.GetTempFileName();

    public void Dispose() => File.Delete(path);

    [Fact]
    public void Begins_with_the_node_that_replaced_the_contexts_own_for_ten_minutes()
    {
        var clock = new FakeTimeProvider();
        using var terminal = new Terminal(
            () => Stream.Null,
            TextWriter.Null,
            TextWriter.Null,
            false,
            false,
            _ => null,
            clock
        );

        Respond("a");
        Assert.Equal("abca", Respond("c"));
        clock.Advance(TimeSpan.FromMinutes(9));
        Assert.Equal("caba", Respond("c"));
        clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal("abca", Respond("a"));

        string Respond(string host)
        {
            var order = new KnownApiNodes(path, terminal).AppendTo([new ApiEndpoint(new Uri("https://a:1"))]);
            order.First(one => one.Address.Host == host).OnApiNodesAnnounced!("a:1,b:1,c:1");
            return string.Concat(order.Select(one => one.Address.Host));
        }
    }
}
