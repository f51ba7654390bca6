using System.Security.Claims;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Components.Server.Circuits;

namespace Dcron.Ui.Access;

/// <summary>Binds a Blazor circuit, before its first render, to the caller whose connection opened it.</summary>
internal sealed class CircuitCallerBinder(CallerContext callerContext, AuthenticationStateProvider authenticationState)
    : CircuitHandler
{
    /// <summary>Invoked when the circuit reconnects with a different identity. The page must then reload.</summary>
    public Action? CallerChanged { get; set; }

    /// <summary>Middleware that stores the caller in <c>HttpContext.User</c>, the only part of a request that reaches a
    /// circuit's service scope.</summary>
    public static Task AttachCallerAsync(HttpContext http, RequestDelegate next)
    {
        var isCircuit = http.Request.Path.StartsWithSegments("/_blazor", StringComparison.OrdinalIgnoreCase);
        if (isCircuit && http.RequestServices.GetRequiredService<CallerContext>() is { Caller: { } caller } context)
            http.User = new ClaimsPrincipal(new CallerIdentity(caller, context.RemoteAddress));
        return next(http);
    }

    public override async Task OnCircuitOpenedAsync(Circuit circuit, CancellationToken cancellationToken)
    {
        if (await GetIdentityAsync() is { } carried)
            callerContext.SetCaller(carried.Caller, carried.RemoteAddress, "ui");
        // Detect a caller change with this event. OnConnectionUpAsync would be too early, because Blazor updates the
        // authentication state only after calling it.
        authenticationState.AuthenticationStateChanged += state => _ = DetectCallerChangeAsync();
    }

    private async Task DetectCallerChangeAsync()
    {
        var now = (await GetIdentityAsync())?.Caller ?? Caller.Anonymous;
        if ((now.Subject, now.TokenId) != (callerContext.Caller?.Subject, callerContext.Caller?.TokenId))
            CallerChanged?.Invoke();
    }

    private async Task<CallerIdentity?> GetIdentityAsync() =>
        (await authenticationState.GetAuthenticationStateAsync()).User.Identity as CallerIdentity;

    private sealed class CallerIdentity(Caller caller, string remoteAddress) : ClaimsIdentity
    {
        public Caller Caller => caller;

        public string RemoteAddress => remoteAddress;
    }
}
