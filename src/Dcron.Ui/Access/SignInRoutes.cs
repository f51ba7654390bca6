using Dcron.Actors.Audit;
using Dcron.Api.Authentication;
using Dcron.Api.Http;
using Dcron.Api.SignIn;
using Dcron.Core.Access;
using Dcron.Core.Audit;
using Dcron.Core.Trust;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Dcron.Ui.Access;

/// <summary>Sign-in and sign-out endpoints. They use plain pages and forms, so anonymous users get no circuit and any
/// API node can handle any step.</summary>
internal sealed class SignInRoutes(
    SignInSettings settings,
    RequestAuthentication authentication,
    Sessions sessions,
    SessionCookie cookie,
    NodeOrigin nodeOrigin,
    IAudit audit,
    TimeProvider clock
)
{
    private const int MaxFormBytes = 64 << 10;
    private const string SignInAuditAction = AuditAggregator.SignInAction;
    private const string CrossSiteFormError =
        "The request did not come from a form served by this node. Use the form on this page.";

    // Failed sign-ins are counted separately from failed API requests, so that a script with an old token cannot lock
    // out users at the same address.
    private readonly AuthenticationFailures failedSignIns = new(clock);

    public static void Map(WebApplication app)
    {
        var open = app.MapGroup("")
            .WithoutAuthentication()
            .ExcludeFromDescription()
            .WithMetadata(new RequestSizeLimitAttribute(MaxFormBytes));
        open.MapGet(SessionCookie.SignInPath, (SignInRoutes routes, HttpContext http, string? to, string? session) =>
            routes.ShowFormAsync(http, to, session)
        );
        if (!app.Services.GetRequiredService<AccessSettings>().IsAuthenticationRequired)
            return;
        open.MapPost(SessionCookie.SignInPath, (SignInRoutes routes, HttpContext http, string? to) =>
            routes.SignInWithTokenAsync(http, to)
        );
        open.MapPost(SessionCookie.SignOutPath, (SignInRoutes routes, HttpContext http) => routes.SignOutAsync(http));
        if (app.Services.GetRequiredService<SignInSettings>().UserOidc is null)
            return;
        open.MapGet(
            "/sign-in/oidc",
            (SignInRoutes routes, OidcFlow flow, HttpContext http, string? to, string? group) =>
                routes.RedirectToProviderAsync(http, flow, to, group)
        );
        open.MapGet(OidcFlow.CallbackPath, (SignInRoutes routes, HttpContext http) =>
            routes.HandleProviderCallbackAsync(http)
        );
    }

    private Task<IResult> ShowFormAsync(HttpContext http, string? to, string? session) =>
        WithErrorPageAsync(http, to, async () =>
        {
            var proof = await authentication.IdentifyCallerAsync(http);
            if (proof?.Caller is not null)
                return RedirectToReturnUrl(http, to);
            var note = session switch
            {
                "ended" => "Your session has ended.",
                "left" => "You have signed out.",
                _ => null,
            };
            var error = http.Connection.ClientCertificate is null ? null : proof?.FailureReason;
            return RenderPage(http, Status200OK, CreateForm(to) with { InfoMessage = note, ErrorMessage = error });
        });

    private async Task<IResult> SignInWithTokenAsync(HttpContext http, string? to)
    {
        if (!nodeOrigin.IsSameOrigin(http.Request) || await ReadFormTokenAsync(http.Request) is not { } text)
            return RenderErrorPage(http, Status403Forbidden, to, CrossSiteFormError);
        return await WithRateLimitAsync(http, to, async () =>
        {
            // Reject session tokens. A new session created from one would remain valid after the original session is
            // signed out.
            var proof =
                Token.TryParse(text, out var token, out _) && token.Kind != TokenFactory.GetKindName(TokenUse.Api)
                    ? AuthenticationResult.Failure(
                        "This is not an API token. Use a token printed by 'dcron token create' or 'dcrond init'."
                    )
                    : await authentication.CheckTokenAsync(http, text);
            return proof.Caller is { } caller
                ? await BeginSessionAsync(http, caller, to)
                : RejectSignIn(http, to, proof.FailureReason!);
        });
    }

    private Task<IResult> RedirectToProviderAsync(HttpContext http, OidcFlow flow, string? to, string? group) =>
        WithRateLimitAsync(http, to, async () =>
            await flow.RedirectToProviderAsync(http, NodeOrigin.SanitizeReturnPath(to), group) is { } problem
                ? RenderErrorPage(http, Status503ServiceUnavailable, to, problem)
                : Results.Empty
        );

    private Task<IResult> HandleProviderCallbackAsync(HttpContext http) =>
        WithRateLimitAsync(http, null, async () => await OidcFlow.HandleCallbackAsync(http) switch
            {
                { FailureReason: { } why, ReturnUrl: var to } => RejectSignIn(http, to, why),
                { Identities: [var only], ReturnUrl: var to } => await BeginSessionAsync(http, only.Caller, to),
                var several => RenderPage(
                    http,
                    Status200OK,
                    CreateForm(several.ReturnUrl) with
                    {
                        RoleChoices = several.Identities,
                    }
                ),
            });

    private async Task<IResult> SignOutAsync(HttpContext http)
    {
        if (!nodeOrigin.IsSameOrigin(http.Request))
            return RenderErrorPage(http, Status403Forbidden, null, CrossSiteFormError);
        cookie.Remove(http);
        try
        {
            await EndSessionAsync(http);
            return Results.Redirect($"{http.Request.PathBase}{SessionCookie.SignInPath}?session=left");
        }
        catch (SchedulerUnavailableException)
        {
            const string PartialSignOut =
                "You are signed out here, but no scheduler was reachable to end the session. Close your other tabs and revoke it later.";
            return RenderErrorPage(http, Status503ServiceUnavailable, null, PartialSignOut);
        }
    }

    private async Task<IResult> BeginSessionAsync(HttpContext http, Caller caller, string? to)
    {
        // End the previous session. Otherwise its open pages would keep working, and could not be signed out once its
        // cookie is replaced.
        await EndSessionAsync(http);
        var session = await sessions.CreateSessionAsync(caller, TokenUse.Web, http.RequestAborted);
        var entry = CreateAuditEntry(http, session.Token.Caller, SignInAuditAction);
        audit.RecordEvent(entry.WithOutcome(AuditOutcome.Done, $"as {caller.RoleDescription}"));
        cookie.Set(http, session);
        return RedirectToReturnUrl(http, to);
    }

    private async Task EndSessionAsync(HttpContext http)
    {
        if (await cookie.AuthenticateAsync(http) is not { Caller: { } caller })
            return;
        await sessions.RevokeSessionAsync(caller, CancellationToken.None);
        audit.RecordEvent(CreateAuditEntry(http, caller, "session.sign-out").WithDoneOutcome());
    }

    private async Task<IResult> WithRateLimitAsync(HttpContext http, string? to, Func<Task<IResult>> attempt)
    {
        if (!failedSignIns.IsBlocked(http))
            return await WithErrorPageAsync(http, to, attempt);
        http.Response.Headers.RetryAfter = $"{AuthenticationFailures.FailureWindow.TotalSeconds:0}";
        var reason = $"{AuthenticationFailures.MaxFailures} sign-ins from your address have failed. Wait a minute.";
        return RejectSignIn(http, to, reason, Status429TooManyRequests);
    }

    private async Task<IResult> WithErrorPageAsync(HttpContext http, string? to, Func<Task<IResult>> step)
    {
        try
        {
            return await step();
        }
        catch (SchedulerUnavailableException)
        {
            const string problem = "Sign-in is unavailable because no scheduler is reachable. Try again in a moment.";
            return RenderErrorPage(http, Status503ServiceUnavailable, to, problem);
        }
        catch (RefusalException e)
        {
            return RejectSignIn(http, to, e.Message);
        }
    }

    private IResult RejectSignIn(HttpContext http, string? to, string why, int status = Status403Forbidden)
    {
        failedSignIns.RecordFailure(http);
        audit.RecordEvent(CreateAuditEntry(http, null, SignInAuditAction).WithOutcome(AuditOutcome.Denied, why));
        return RenderErrorPage(http, status, to, why);
    }

    private IResult RenderErrorPage(HttpContext http, int status, string? to, string problem) =>
        RenderPage(http, status, CreateForm(to) with { ErrorMessage = problem });

    private SignInForm CreateForm(string? to) =>
        new(NodeOrigin.SanitizeReturnPath(to), settings.UserOidc?.ProviderName);

    private static IResult RenderPage(HttpContext http, int status, SignInForm form)
    {
        http.Response.Headers.ContentSecurityPolicy = "frame-ancestors 'none'";
        return new RazorComponentResult<SignInPage>(new { Form = form }) { StatusCode = status };
    }

    private static IResult RedirectToReturnUrl(HttpContext http, string? to) =>
        Results.Redirect(http.Request.PathBase.ToUriComponent() + NodeOrigin.SanitizeReturnPath(to));

    private static async Task<string?> ReadFormTokenAsync(HttpRequest request)
    {
        if (request.ContentType != "application/x-www-form-urlencoded")
            return null;
        try
        {
            return (await request.ReadFormAsync(request.HttpContext.RequestAborted))["token"].ToString();
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private AuditEntry CreateAuditEntry(HttpContext http, Caller? caller, string action)
    {
        var who = caller.ToAuditCaller(RequestAuthentication.GetClientAddress(http).ToString(), "ui");
        return new AuditEntry(who, action, "").WithTokenCreator(sessions.FindTokenCreator(caller));
    }
}
