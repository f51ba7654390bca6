using System.Net.Sockets;

namespace Dcron.HttpHandlers;

/// <summary>Converts the bare <see cref="SocketException"/> that <see cref="SocketsHttpHandler"/> throws for a reset
/// right after connecting into the usual connection error, which callers expect. Nothing has been sent at that
/// point.</summary>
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
