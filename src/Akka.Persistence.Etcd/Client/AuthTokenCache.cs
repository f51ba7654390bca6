using Etcdserverpb;
using Grpc.Core;

namespace Akka.Persistence.Etcd.Client;

/// <summary>Caches the authentication token, which is requested on first use and after a rejection.</summary>
internal sealed class AuthTokenCache(EtcdSettings settings)
{
    private static readonly Metadata NoHeaders = [];
    private readonly SemaphoreSlim authenticationLock = new(1, 1);
    private Metadata? cachedHeaders = settings.HasCredentials ? null : NoHeaders;

    public ValueTask<Metadata> GetHeadersAsync(EtcdEndpoint endpoint, DateTime until, CancellationToken stop) =>
        Volatile.Read(ref cachedHeaders) is { } known ? new(known) : new(AuthenticateAsync(endpoint, until, stop));

    /// <summary>Discards a rejected token, unless another call has already renewed it.</summary>
    /// <param name="refused">The headers of the rejected call.</param>
    public void Invalidate(Metadata? refused)
    {
        if (settings.HasCredentials && refused is not null)
            Interlocked.CompareExchange(ref cachedHeaders, null, refused);
    }

    public void Invalidate()
    {
        if (settings.HasCredentials)
            Volatile.Write(ref cachedHeaders, null);
    }

    private async Task<Metadata> AuthenticateAsync(EtcdEndpoint endpoint, DateTime until, CancellationToken stop)
    {
        await authenticationLock.WaitAsync(stop);
        try
        {
            if (Volatile.Read(ref cachedHeaders) is { } known)
                return known;

            var user = await GetCredentialsAsync(stop);
            var request = new AuthenticateRequest { Name = user.Username, Password = user.Password };
            var answer = await endpoint.Auth.AuthenticateAsync(request, deadline: until, cancellationToken: stop);
            var fresh = new Metadata { { "authorization", answer.Token } };
            Volatile.Write(ref cachedHeaders, fresh);
            return fresh;
        }
        finally
        {
            authenticationLock.Release();
        }
    }

    private async Task<EtcdCredentials> GetCredentialsAsync(CancellationToken stop)
    {
        if (settings.Client.Credentials is not { } ask)
            return new EtcdCredentials(settings.Username, settings.Password);
        try
        {
            return await ask(stop);
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            var message = $"Cannot get credentials for {settings}: EtcdClientOptions.Credentials failed: {e.Message}";
            throw new EtcdException(EtcdFault.Credentials, message, e);
        }
    }
}
