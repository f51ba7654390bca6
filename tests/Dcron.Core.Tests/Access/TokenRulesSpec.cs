using System.Text.Json;
using Dcron.Core.Access;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;

namespace Dcron.Core.Tests.Access;

public sealed class TokenRulesSpec
{
    private static readonly JobLabel Web = new("team", "web");
    private static readonly Caller Root = new(CallerKind.Person, "root", Role.Administrator, []);
    private static readonly Caller Ada = new(CallerKind.Person, "ada", Role.Operator, [Web]);

    private TokenState book = TokenState.Empty;
    private DateTimeOffset now = new(2026, 11, 24, 7, 0, 0, TimeSpan.Zero);
    private int made;

    [Theory]
    [InlineData(Role.Operator, "web", 90, TokenFault.None)]
    [InlineData(Role.Editor, "web", 1, TokenFault.Denied)]
    [InlineData(Role.Viewer, "db", 1, TokenFault.Denied)]
    [InlineData(Role.Viewer, null, 1, TokenFault.Denied)]
    [InlineData(Role.Viewer, "web", 91, TokenFault.Denied)]
    [InlineData(Role.Viewer, "web", null, TokenFault.Denied)]
    public void A_new_token_cannot_exceed_the_role_scope_or_lifetime_limit(Role role, string? team, int? days, TokenFault fault)
    {
        var wish = new TokenRequest("ci", role, team is null ? [] : [new("team", team)], days * TimeSpan.FromDays(1));

        Assert.Equal((fault, fault == TokenFault.None ? 1 : 0), (Do(new TokenCommand.Create(Ada, "t", "hash", wish)).Fault, book.Count));
    }

    [Fact]
    public void Derived_tokens_and_sessions_expire_and_are_revoked_with_their_parent()
    {
        var found = Make(Root, "found").Tokens[0];
        now += TimeSpan.FromDays(29.75);
        var session = Begin(found.Caller);
        var child = Make(session.Caller, "child").Tokens[0];
        var grandchild = Make(child.Caller, "grandchild").Tokens[0];

        Assert.All([session, child, grandchild], token => Assert.Equal(found.ExpiresAt, token.ExpiresAt));
        Assert.Equal(4, Do(new TokenCommand.Revoke(Root, "found")).Tokens.Length);
        Assert.Contains("was revoked", Make(grandchild.Caller, "next").Refusal);
    }

    [Fact]
    public void A_token_expires_with_the_login_or_certificate_that_created_it()
    {
        var login = Do(new TokenCommand.Begin(Ada, "login", "hash", TokenUse.Cli)).Tokens[0];
        var (child, end) = (Make(login.Caller, "child").Tokens[0], now.AddDays(1));

        Assert.Equal((login.Id, login.ExpiresAt), (child.Parent, child.ExpiresAt));
        Assert.Equal(end, Make(Ada with { Kind = CallerKind.Certificate, ExpiresAt = end }, "other").Tokens[0].ExpiresAt);
    }

    [Fact]
    public void A_token_cannot_end_its_parent_siblings_or_the_session_of_its_creator()
    {
        var (session, parent) = (Begin(Ada), Make(Ada, "parent").Tokens[0]);
        var (child, sibling) = (Make(parent.Caller, "child").Tokens[0], Make(parent.Caller, "sibling").Tokens[0]);

        for (var i = 0; i <= TokenRules.MaxOfOne; i++) Begin(child.Caller);
        foreach (var other in new[] { session, parent, sibling }) Do(new TokenCommand.Revoke(child.Caller, other.Id));

        Assert.All([session, parent, sibling], other => Assert.Null(book.WhyNot(other.Caller, now)));
    }

    [Fact]
    public void A_token_created_by_an_administrator_outlives_the_administrator_token()
    {
        var first = Do(new TokenCommand.Adopt("first", "hash")).Tokens[0];
        var next = Make(first.Caller, "next").Tokens[0];

        Do(new TokenCommand.Revoke(first.Caller, "admin"));

        Assert.Null(book.WhyNot(next.Caller, now));
    }

    [Fact]
    public void Callers_manage_only_their_own_tokens_without_greater_privileges()
    {
        Make(Root, "ada");
        Make(Ada, "runner", Role.Operator);
        var reader = Make(Ada, "reader").Tokens[0];

        Assert.Equal(["runner", "reader"], Do(new TokenCommand.List(Ada)).Tokens.Select(token => token.Holder.Name));
        Assert.Equal(TokenFault.NotFound, Do(new TokenCommand.Revoke(Ada, "ada")).Fault);
        Assert.Equal(TokenFault.NotFound, Do(new TokenCommand.Revoke(reader.Caller, "runner")).Fault);
    }

    [Fact]
    public void Expired_tokens_are_purged_but_a_revoked_file_token_stays_revoked()
    {
        Do(new TokenCommand.Adopt("first", "hash"));
        Do(new TokenCommand.Revoke(Root, "first"));
        var old = Make(Root, "ci").Tokens[0];
        now += TimeSpan.FromDays(38);

        Assert.Null(Make(Root, "ci").Refusal);

        Assert.Null(book.Find(old.Id));
        Assert.NotNull(Do(new TokenCommand.Adopt("first", "hash")).Tokens[0].RevokedAt);
    }

    [Fact]
    public void Limits_the_tokens_and_sessions_of_each_user()
    {
        var by = Ada;
        for (var i = 0; i < TokenRules.MaxOfOne; i++) by = Make(by, $"ci{i}").Tokens[0].Caller;
        var sessions = Enumerable.Range(0, TokenRules.MaxOfOne + 1).Select(_ => Begin(Ada)).ToList();

        Assert.Equal(TokenFault.Conflict, Make(by, "more").Fault);
        Assert.Equal(sessions[0].Id, Assert.Single(book.All, token => !token.CountsAt(now)).Id);
    }

    [Theory]
    [InlineData("""{"name": "ci", "role": "viewer", "for": "ever", "labels": {}}""", "")]
    [InlineData("{}", "name role")]
    [InlineData("""{"name": "a b", "role": "admin", "for": "0s", "label": {}}""", "for label name role")]
    [InlineData("""{"name": "ci", "role": "4", "labels": ["team=web"]}""", "labels role")]
    [InlineData("""{"name": "ci", "role": "viewer", "labels": {"team": null}}""", "labels")]
    public void Reading_a_token_request_reports_all_its_problems(string json, string fields)
    {
        var wish = TokenRequest.Read(JsonElement.Parse(json), out var problems);

        Assert.Equal((fields, fields.Length > 0), (string.Join(' ', problems.Select(problem => problem.Field).Order(StringComparer.Ordinal)), wish is null));
    }

    private TokenAnswer Make(Caller by, string name, Role role = Role.Viewer) =>
        Do(new TokenCommand.Create(by, $"t{++made:000}", "hash", new TokenRequest(name, role, [Web], TimeSpan.FromDays(30))));

    private AccessToken Begin(Caller by) => Do(new TokenCommand.Begin(by, $"t{++made:000}", "hash", TokenUse.Web)).Tokens[0];

    private TokenAnswer Do(TokenCommand command)
    {
        var (answer, entry) = TokenRules.Decide(book, command, now);
        if (entry is not null) book = book.Apply(entry);
        return answer;
    }
}
