namespace Dcron.Api.Http;

/// <summary>HEAD is answered like GET: the server leaves out the body. What never ends would keep the connection for ever, and is not asked for by HEAD.</summary>
internal static class HeadRequests
{
    private static readonly string[] GetAndHead = [HttpMethods.Get, HttpMethods.Head];

    public static void Allow(EndpointBuilder endpoint)
    {
        if (endpoint is not RouteEndpointBuilder { RoutePattern.RawText: { } path } || path.EndsWith("/events", StringComparison.Ordinal)) return;
        for (var i = 0; i < endpoint.Metadata.Count; i++)
            if (endpoint.Metadata[i] is HttpMethodMetadata { HttpMethods: [var only] } && HttpMethods.IsGet(only)) endpoint.Metadata[i] = new HttpMethodMetadata(GetAndHead);
    }
}
