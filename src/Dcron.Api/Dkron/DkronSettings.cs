namespace Dcron.Api.Dkron;

/// <summary>Node settings that the Dkron API needs.</summary>
/// <param name="NodeName">Used for the <c>X-Whom</c> header, and to check whether this node is the active
/// scheduler.</param>
/// <param name="AllowedOrigins">Allowed CORS origins besides the node's own and loopback ones. <c>*</c> allows all.</param>
public sealed record DkronSettings(string NodeName, ImmutableArray<string> AllowedOrigins)
{
    public static string Version => typeof(DkronSettings).Assembly.GetName().Version!.ToString(fieldCount: 3);
}
