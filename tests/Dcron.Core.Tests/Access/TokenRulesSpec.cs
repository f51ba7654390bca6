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

    private TokenState state = TokenState.Empty;
    private DateTimeOffset now = new(2026, 11, 24, 7, 0, 0, TimeSpan.Zero);
    private int tokenCount;

    [Theory]
    [InlineData(Role.Operator, "web", 90, TokenFault.None)]
    [InlineData(Role.Editor, "web", 1, TokenFault.Denied)]
    [InlineData(Role.Viewer, "db", 1, TokenFault.Denied)]
    [InlineData(Role.Viewer, null, 1, TokenFault.Denied)]
    [InlineData(Role.Viewer, "web", 91, TokenFault.Denied)]
    [InlineData(Role.Viewer, "web", null, TokenFault.Denied)]
    public void A_new_token_cannot_exceed_the_role_scope_or_lifetime_limit(
        Role role,
        string? team,
        int? days,
        TokenFault fault
    )
    {
        var request = new TokenRequest(
            "ci",
            role,
            team is null ? [] : [new("team", team)],
            days * TimeSpan.FromDays(1)
        );

        Assert.Equal(
            (fault, fault == TokenFault.None ? 1 : 0),
            (Execute(new TokenCommand.Create(Ada, "t", "hash", request)).Fault, state.Count)
        );
    }

    [Fact]
    public void Derived_tokens_and_sessions_expire_and_are_revoked_with_their_parent()
    {
        var found = CreateToken(Root, "found").Tokens[0];
        now += TimeSpan.FromDays(29.75);
        var session = BeginSession(found.Caller);
        var child = CreateToken(session.Caller, "child").Tokens[0];
        var grandchild = CreateToken(child.Caller, "grandchild").Tokens[0];

        Assert.All([session, child, grandchild], token => Assert.Equal(found.ExpiresAt, token.ExpiresAt));
        Assert.Equal(4, Execute(new TokenCommand.Revoke(Root, "found")).Tokens.Length);
        Assert.Contains("was revoked", CreateToken(grandchild.Caller, "next").Refusal);
    }

    [Fact]
    public void A_token_expires_with_the_login_or_certificate_that_created_it()
    {
        var login = Execute(new TokenCommand.Begin(Ada, "login", "hash", TokenUse.Cli)).Tokens[0];
        var child = CreateToken(login.Caller, "child").Tokens[0];
        var end = now.AddDays(1);

        Assert.Equal((login.Id, login.ExpiresAt), (child.Parent, child.ExpiresAt));
        Assert.Equal(
            end,
            CreateToken(Ada with { Kind = CallerKind.Certificate, ExpiresAt = end }, "other").Tokens[0].ExpiresAt
        );
    }

    [Fact]
    public void A_token_cannot_revoke_its_parent_its_siblings_or_the_session_of_its_creator()
    {
        var session = BeginSession(Ada);
        var parent = CreateToken(Ada, "parent").Tokens[0];
        var child = CreateToken(parent.Caller, "child").Tokens[0];
        var sibling = CreateToken(parent.Caller, "sibling").Tokens[0];

        for (var i = 0; i <= TokenRules.MaxTokensPerCaller; i++)
            BeginSession(child.Caller);
        foreach (var other in new[] { session, parent, sibling })
            Execute(new TokenCommand.Revoke(child.Caller, other.Id));

        Assert.All([session, parent, sibling], other => Assert.Null(state.GetInvalidCallerReason(other.Caller, now)));
    }

    [Fact]
    public void A_token_created_by_an_administrator_outlives_the_administrator_token()
    {
        var first = Execute(new TokenCommand.Adopt("first", "hash")).Tokens[0];
        var next = CreateToken(first.Caller, "next").Tokens[0];

        Execute(new TokenCommand.Revoke(first.Caller, "admin"));

        Assert.Null(state.GetInvalidCallerReason(next.Caller, now));
    }

    [Fact]
    public void Callers_cannot_manage_tokens_of_other_users_or_tokens_with_a_higher_role()
    {
        CreateToken(Root, "ada");
        CreateToken(Ada, "runner", Role.Operator);
        var reader = CreateToken(Ada, "reader").Tokens[0];

        Assert.Equal(
            ["runner", "reader"],
            Execute(new TokenCommand.List(Ada)).Tokens.Select(token => token.Holder.Name)
        );
        Assert.Equal(TokenFault.NotFound, Execute(new TokenCommand.Revoke(Ada, "ada")).Fault);
        Assert.Equal(TokenFault.NotFound, Execute(new TokenCommand.Revoke(reader.Caller, "runner")).Fault);
    }

    [Fact]
    public void Expired_tokens_are_purged_but_a_revoked_file_token_stays_revoked()
    {
        Execute(new TokenCommand.Adopt("first", "hash"));
        Execute(new TokenCommand.Revoke(Root, "first"));
        var old = CreateToken(Root, "ci").Tokens[0];
        now += TimeSpan.FromDays(38);

        Assert.Null(CreateToken(Root, "ci").Refusal);

        Assert.Null(state.Find(old.Id));
        Assert.NotNull(Execute(new TokenCommand.Adopt("first", "hash")).Tokens[0].RevokedAt);
    }

    [Fact]
    public void Limits_the_tokens_and_sessions_of_each_user()
    {
        var by = Ada;
        for (var i = 0; i < TokenRules.MaxTokensPerCaller; i++)
            by = CreateToken(by, $"ci{i}").Tokens[0].Caller;
        var sessions = Enumerable.Range(0, TokenRules.MaxTokensPerCaller + 1).Select(_ => BeginSession(Ada)).ToList();

        Assert.Equal(TokenFault.Conflict, CreateToken(by, "more").Fault);
        Assert.Equal(sessions[0].Id, Assert.Single(state.All, token => !token.IsValidAt(now)).Id);
    }

    [Theory]
    [InlineData("""{"name": "ci", "role": "viewer", "for": "ever", "labels": {}}""", "")]
    [InlineData("{}", "name role")]
    [InlineData("""{"name": "a b", "role": "admin", "for": "0s", "label": {}}""", "for label name role")]
    [InlineData("""{"name": "ci", "role": "4", "labels": ["team=web"]}""", "labels role")]
    [InlineData("""{"name": "ci", "role": "viewer", "labels": {"team": null}}""", "labels")]
    public void Reading_a_token_request_reports_all_its_problems(string json, string fields)
    {
        var request = TokenRequest.Read(JsonElement.Parse(json), out var problems);

        Assert.Equal(
            (fields, fields.Length > 0),
            (string.Join(' ', problems.Select(problem => problem.Field).Order(StringComparer.Ordinal)), request is null)
        );
    }

    private TokenAnswer CreateToken(Caller by, string name, Role role = Role.Viewer) =>
        Execute(
            new TokenCommand.Create(
                by,
                $"t{++tokenCount:000}",
                "hash",
                new TokenRequest(name, role, [Web], TimeSpan.FromDays(30))
            )
        );

    private AccessToken BeginSession(Caller by) =>
        Execute(new TokenCommand.Begin(by, $"t{++tokenCount:000}", "hash", TokenUse.Web)).Tokens[0];

    private TokenAnswer Execute(TokenCommand command)
    {
        var (answer, entry) = TokenRules.DecideCommand(state, command, now);
        if (entry is not null)
            state = state.Apply(entry);
        return answer;
    }
}
