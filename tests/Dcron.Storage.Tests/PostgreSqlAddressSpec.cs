using Dcron.Storage.Sql;
using Npgsql;

namespace Dcron.Storage.Tests;

public sealed class PostgreSqlAddressSpec
{
    [Theory]
    [InlineData("Host=a", "a:5432")]
    [InlineData("Host=a:5433,b:5434", "a:5433,b:5434")]
    [InlineData("Host=a:5433, b;Port=6432", "a:5433,b:6432")]
    [InlineData("Host=[::1]:5433", "[::1]:5433")]
    public void The_description_shows_each_host_with_exactly_one_port(string hosts, string expected) =>
        Assert.Equal(
            $"PostgreSQL at {expected}, database dcron",
            PostgreSqlAddress.Describe(new NpgsqlConnectionStringBuilder($"{hosts};Username=dcron;Password=x"))
        );
}
