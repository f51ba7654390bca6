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

/// <summary>
/// Sign-in and sign-out endpoints. They use plain pages and forms, so anonymous users get no circuit and any API node
/// can handle any step.
/// </summary>
internal sealed class SignInRoutes(
    SignInSettings settings,
    RequestAuthentication authentication,
    Sessions sessions,
    SessionCookie cookie,
    NodeOrigin site,
    IAudit audit,
    TimeProvider clock
)
{
    private const int MaxFormBytes = 64 << 10;
    private const string SignInAction = AuditTally.SignIn;
    private const string CrossSiteFormError =
        "The request did not come from a form served by this node. Use the form on this page.";

    // Separate from the API's counter, so that a script with an old token cannot lock out users at the same address.
    private readonly FailedAttempts failed = new(clock);

    public static void Map(WebApplication app)
    {
        var open = app.MapGroup("")
            .WithoutAuthentication()
            .ExcludeFromDescription()
            .WithMetadata(new RequestSizeLimitAttribute(MaxFormBytes));
        open.MapGet(SessionCookie.SignInPath, (SignInRoutes routes, HttpContext http, string? to, string? session) =>
            routes.ShowFormAsync(http, to, session)
        );
        if (!app.Services.GetRequiredService<AccessSettings>().Required)
            return;
        open.MapPost(SessionCookie.SignInPath, (SignInRoutes routes, HttpContext http, string? to) =>
            routes.SignInWithTokenAsync(http, to)
        );
        open.MapPost(SessionCookie.SignOutPath, (SignInRoutes routes, HttpContext http) => routes.SignOutAsync(http));
        if (app.Services.GetRequiredService<SignInSettings>().People is null)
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
            var proof = await authentication.IdentifyAsync(http);
            if (proof?.Caller is not null)
                return RedirectToTarget(http, to);
            var note = session switch
            {
                "ended" => "Your session has ended.",
                "left" => "You have signed out.",
                _ => null,
            };
            return Page(
                http,
                Status200OK,
                Form(to) with
                {
                    Note = note,
                    Problem = http.Connection.ClientCertificate is null ? null : proof?.Refusal,
                }
            );
        });

    private async Task<IResult> SignInWithTokenAsync(HttpContext http, string? to)
    {
        if (!site.IsSameOrigin(http.Request) || await ReadFormTokenAsync(http.Request) is not { } text)
            return ErrorPage(http, Status403Forbidden, to, CrossSiteFormError);
        return await WithRateLimitAsync(http, to, async () =>
        {
            // Reject session tokens, because a session created from another one would outlive its sign-out.
            var proof =
                Token.TryParse(text, out var token, out _) && token.Kind != TokenFactory.KindOf(TokenUse.Api)
                    ? AuthenticationResult.Refused(
                        "This is not an API token. Use a token printed by 'dcron token create' or 'dcrond init'."
                    )
                    : await authentication.CheckTokenAsync(http, text);
            return proof.Caller is { } caller
                ? await BeginSessionAsync(http, caller, to)
                : Refuse(http, to, proof.Refusal!);
        });
    }

    private Task<IResult> RedirectToProviderAsync(HttpContext http, OidcFlow flow, string? to, string? group) =>
        WithRateLimitAsync(http, to, async () =>
            await flow.BeginAsync(http, NodeOrigin.SafeReturnPath(to), group) is { } problem
                ? ErrorPage(http, Status503ServiceUnavailable, to, problem)
                : Results.Empty
        );

    private Task<IResult> HandleProviderCallbackAsync(HttpContext http) =>
        WithRateLimitAsync(http, null, async () => await OidcFlow.FinishAsync(http) switch
            {
                { Refusal: { } why, ReturnUrl: var to } => Refuse(http, to, why),
                { Roles: [var only], ReturnUrl: var to } => await BeginSessionAsync(http, only.Caller, to),
                var several => Page(http, Status200OK, Form(several.ReturnUrl) with { Roles = several.Roles }),
            });

    private async Task<IResult> SignOutAsync(HttpContext http)
    {
        if (!site.IsSameOrigin(http.Request))
            return ErrorPage(http, Status403Forbidden, null, CrossSiteFormError);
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
            return ErrorPage(http, Status503ServiceUnavailable, null, PartialSignOut);
        }
    }

    private async Task<IResult> BeginSessionAsync(HttpContext http, Caller caller, string? to)
    {
        // End the previous session. Otherwise its open pages would keep working, and could not be signed out once its
        // cookie is replaced.
        await EndSessionAsync(http);
        var session = await sessions.BeginAsync(caller, TokenUse.Web, http.RequestAborted);
        audit.RecordEvent(
            CreateAuditEntry(http, session.Token.Caller, SignInAction)
                .WithOutcome(AuditOutcome.Done, $"as {caller.RoleDescription}")
        );
        cookie.Set(http, session);
        return RedirectToTarget(http, to);
    }

    private async Task EndSessionAsync(HttpContext http)
    {
        if (await cookie.AuthenticateAsync(http) is not { Caller: { } caller })
            return;
        await sessions.EndAsync(caller, CancellationToken.None);
        audit.RecordEvent(CreateAuditEntry(http, caller, "session.sign-out").AsDone());
    }

    private async Task<IResult> WithRateLimitAsync(HttpContext http, string? to, Func<Task<IResult>> attempt)
    {
        if (!failed.IsBlocked(http))
            return await WithErrorPageAsync(http, to, attempt);
        http.Response.Headers.RetryAfter = $"{FailedAttempts.Window.TotalSeconds:0}";
        return Refuse(
            http,
            to,
            $"{FailedAttempts.MaxFailures} sign-ins from your address have failed. Wait a minute.",
            Status429TooManyRequests
        );
    }

    private async Task<IResult> WithErrorPageAsync(HttpContext http, string? to, Func<Task<IResult>> step)
    {
        try
        {
            return await step();
        }
        catch (SchedulerUnavailableException)
        {
            return ErrorPage(
                http,
                Status503ServiceUnavailable,
                to,
                "Sign-in is unavailable because no scheduler is reachable. Try again in a moment."
            );
        }
        catch (RefusalException e)
        {
            return Refuse(http, to, e.Message);
        }
    }

    private IResult Refuse(HttpContext http, string? to, string why, int status = Status403Forbidden)
    {
        failed.RecordFailure(http);
        audit.RecordEvent(CreateAuditEntry(http, null, SignInAction).WithOutcome(AuditOutcome.Denied, why));
        return ErrorPage(http, status, to, why);
    }

    private IResult ErrorPage(HttpContext http, int status, string? to, string problem) =>
        Page(http, status, Form(to) with { Problem = problem });

    private SignInForm Form(string? to) => new(NodeOrigin.SafeReturnPath(to), settings.People?.Title);

    private static IResult Page(HttpContext http, int status, SignInForm form)
    {
        http.Response.Headers.ContentSecurityPolicy = "frame-ancestors 'none'";
        return new RazorComponentResult<SignInPage>(new { Form = form }) { StatusCode = status };
    }

    private static IResult RedirectToTarget(HttpContext http, string? to) =>
        Results.Redirect(http.Request.PathBase.ToUriComponent() + NodeOrigin.SafeReturnPath(to));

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

    private AuditEntry CreateAuditEntry(HttpContext http, Caller? caller, string action) =>
        new AuditEntry(
            caller.ForAudit(RequestAuthentication.AddressOf(http).ToString(), "ui"),
            action,
            ""
        ).WithTokenCreator(sessions.CreatorOf(caller));
}
