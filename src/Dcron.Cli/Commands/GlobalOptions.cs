using Dcron.Cli.Api;
using Dcron.Cli.Contexts;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Commands;

/// <summary>The options that every command has, and the session they describe.</summary>
internal sealed class GlobalOptions(Terminal terminal)
{
    public const string EndpointVariable = "DCRON_ENDPOINT";
    public const string TokenVariable = "DCRON_TOKEN";
    private const string DefaultEndpoint = "http://127.0.0.1:8080";

    public Terminal Terminal { get; } = terminal;

    public Option<string?> EndpointOption { get; } =
        new("--endpoint")
        {
            Description =
                $"URL of any API node. Defaults to {EndpointVariable}, then the current context, then {DefaultEndpoint}.",
            HelpName = "URL",
            Recursive = true,
        };

    public Option<string?> ContextOption { get; } =
        new("--context")
        {
            Description = "Context (named cluster) to use. See 'dcron context add'.",
            HelpName = "NAME",
            Recursive = true,
        };

    public Option<string> OutputFormatOption { get; } = CreateOutputOption();

    public Option<string> RequestTimeoutOption { get; } =
        new("--timeout")
        {
            Description = "Timeout for each request to the server, such as 5s.",
            HelpName = "DURATION",
            Recursive = true,
            DefaultValueFactory = _ => "30s",
        };

    /// <param name="endpoints">The URLs to connect to. If null, they come from the options, environment or current
    /// context.</param>
    /// <param name="endpointToken">The token for those URLs. If null, it is chosen as for <c>--endpoint</c>.</param>
    /// <exception cref="Failure">An option has an invalid value.</exception>
    public Session OpenSession(
        ParseResult parsed,
        IReadOnlyList<string>? endpoints = null,
        string? endpointToken = null
    )
    {
        var text = parsed.GetValue(RequestTimeoutOption);
        if (!DurationText.TryParse(text, out var timeout) || timeout <= TimeSpan.Zero || timeout > TimeSpan.FromDays(1))
            throw Failure.CreateUsageError(
                $"--timeout '{text}' is not valid. Use a positive duration of at most one day, such as 30s."
            );
        var form = Enum.Parse<OutputForm>(parsed.GetRequiredValue(OutputFormatOption), ignoreCase: true);
        return new Session(Terminal, form, () =>
        {
            var targets = endpoints is null ? FindEndpoints(parsed) : endpoints.SelectMany(ToEndpoints).ToList();
            // The shared key groups all requests of one command into a single change for undo.
            var key = Guid.NewGuid().ToString("n");
            return new DcronApiClient(
                new ApiConnection(targets, timeout, Failure.FromApiException) { ChangeKey = key }
            );
        });

        List<ApiEndpoint> ToEndpoints(string url)
        {
            var address = ParseNodeUrl(url, "the address");
            return endpointToken is null
                ? GetEndpointsForAddress(address, parsed.GetValue(ContextOption))
                : [CreateEndpoint(address, endpointToken)];
        }
    }

    /// <param name="from">The origin of the text, for the error message.</param>
    /// <exception cref="Failure">The text is not a valid node URL.</exception>
    public static Uri ParseNodeUrl(string text, string from)
    {
        if (
            Uri.TryCreate(text, UriKind.Absolute, out var uri)
            && uri.Scheme is "http" or "https"
            && uri.Host.Length > 0
            && uri.Query.Length == 0
        )
            return uri.AbsolutePath.EndsWith('/') ? uri : new Uri(uri.AbsoluteUri + "/");
        throw Failure.CreateUsageError($"{from} '{text}' is not a valid node URL. Example: {DefaultEndpoint}.");
    }

    private string? EnvironmentToken => Terminal.GetEnvironmentVariable(TokenVariable)?.Trim();

    // A context uses its own token, and an explicit address uses DCRON_TOKEN. Exception: a Dcron-issued token in
    // DCRON_TOKEN overrides the current context's token, which may be the administrator token from 'dcrond init'.
    private List<ApiEndpoint> FindEndpoints(ParseResult parsed)
    {
        var context = parsed.GetValue(ContextOption);
        var token = EnvironmentToken;
        if (parsed.GetValue(EndpointOption) is { } given)
            return GetEndpointsForAddress(ParseNodeUrl(given, "--endpoint"), context);
        if (context is not null)
            return GetContextEndpoints(context, FindContextToken(context));
        if (Terminal.GetEnvironmentVariable(EndpointVariable)?.Trim() is { Length: > 0 } variable)
            return GetEndpointsForAddress(ParseNodeUrl(variable, EndpointVariable), context: null);
        if (ContextFile.LoadForCurrentUser(Terminal)?.CurrentContextName is { } used)
            return GetContextEndpoints(used, ServerTrust.IsDcronToken(token) ? token : FindContextToken(used));
        var scheme = ServerTrust.ReadFingerprint(token) is null ? "http" : "https";
        return [CreateEndpoint(new UriBuilder(DefaultEndpoint) { Scheme = scheme }.Uri, token)];
    }

    // Without --context or DCRON_TOKEN, the current context's token is sent, but only to a verified API node of that
    // cluster.
    private List<ApiEndpoint> GetEndpointsForAddress(Uri address, string? context)
    {
        if (context is not null)
            return [CreateEndpoint(address, FindContextToken(context))];
        var mayUseContextToken =
            EnvironmentToken is not { Length: > 0 } && address is { Scheme: "https", UserInfo: "" };
        if (!mayUseContextToken || FindCurrentClusterToken() is not { } token)
            return [CreateEndpoint(address, EnvironmentToken)];
        var trust = new ServerTrust(address, token, Terminal) { TrustsOnlyClusterNodes = true };
        return [new ApiEndpoint(address, token, trust), CreateEndpoint(address, token: null)];
    }

    private string? FindCurrentClusterToken()
    {
        try
        {
            var token = ContextFile.LoadForCurrentUser(Terminal) is { CurrentContextName: { } used } file
                ? file.FindToken(used)
                : null;
            return ServerTrust.ReadFingerprint(token) is null ? null : token;
        }
        catch (Failure)
        {
            // An explicit address has to work when the context file is damaged.
            return null;
        }
    }

    private List<ApiEndpoint> GetContextEndpoints(string name, string? token)
    {
        var file = ContextCommands.OpenFileContainingContext(Terminal, name);
        List<ApiEndpoint> own =
        [
            .. file.GetEndpoints(name).Select(url => CreateEndpoint(ParseNodeUrl(url, $"context {name}"), token)),
        ];
        return KnownApiNodes.ForContext(file, own[0], Terminal) is { } known ? known.AppendTo(own) : own;
    }

    private string? FindContextToken(string context) =>
        ContextCommands.OpenFileContainingContext(Terminal, context).FindToken(context)
        ?? (ServerTrust.IsDcronToken(EnvironmentToken) ? EnvironmentToken : null);

    private ApiEndpoint CreateEndpoint(Uri address, string? token) =>
        new(address, token is { Length: > 0 } ? token : null, new ServerTrust(address, token, Terminal));

    private static Option<string> CreateOutputOption()
    {
        string[] forms = [.. Enum.GetNames<OutputForm>().Select(form => form.ToLowerInvariant())];
        var option = new Option<string>("--output", "-o")
        {
            Description = "Output format. 'name' prints only names or IDs, one per line.",
            HelpName = string.Join('|', forms),
            Recursive = true,
            DefaultValueFactory = _ => forms[0],
        };
        option.AcceptOnlyFromAmong(forms);
        return option;
    }
}
