namespace Dcron.Api.Http;

/// <summary>Makes GET routes accept HEAD; the server omits the body. Event streams are excluded, because they would
/// hold the connection open forever.</summary>
internal static class HeadRequests
{
    private static readonly string[] GetAndHead = [HttpMethods.Get, HttpMethods.Head];

    public static void AllowOnGetEndpoint(EndpointBuilder endpoint)
    {
        if (
            endpoint is not RouteEndpointBuilder { RoutePattern.RawText: { } path }
            || path.EndsWith("/events", StringComparison.Ordinal)
        )
            return;
        for (var i = 0; i < endpoint.Metadata.Count; i++)
            if (endpoint.Metadata[i] is HttpMethodMetadata { HttpMethods: [var only] } && HttpMethods.IsGet(only))
                endpoint.Metadata[i] = new HttpMethodMetadata(GetAndHead);
    }
}
