using System.Net.Sockets;

namespace Dcron.HttpHandlers;

/// <summary>
/// Reports a connection that was reset right after it was established like any other failure to connect.
/// <see cref="SocketsHttpHandler"/> throws a bare <see cref="SocketException"/> then, which its callers do not expect.
/// Nothing has been sent at that point.
/// </summary>
internal sealed class ConnectionResetHandler(SocketsHttpHandler inner) : DelegatingHandler(inner)
{
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }
        catch (SocketException e)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, e.Message, e);
        }
    }
}
