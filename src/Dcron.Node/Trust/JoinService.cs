using Dcron.Actors.Audit;
using Dcron.Api.Authentication;
using Dcron.Api.Http;
using Dcron.Application.Errors;
using Dcron.Contracts.Errors;
using Dcron.Core.Audit;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Microsoft.AspNetCore.Http.Features;

namespace Dcron.Node.Trust;

/// <summary>Serves <see cref="JoinProtocol"/> on a node with the scheduler and API roles. Callers authenticate with an
/// invitation or a key.</summary>
internal sealed class JoinService(
    Reloadable<NodeConfig> reloadableConfig,
    BuiltInCaTrustFiles folder,
    ITrustClient trustClient,
    AuthenticationFailures authenticationFailures,
    TimeProvider clock,
    IAudit? audit = null
)
{
    private const int MaxBodyBytes = 16 * 1024;
    private const int MaxHosts = 32;

    private static readonly TimeSpan BodyTimeout = TimeSpan.FromSeconds(10);

    // Includes reloaded settings, because a new scheduler node must get the current limits.
    private NodeConfig Config => reloadableConfig.Value;

    public Task HandleRequestAsync(HttpContext http, RequestDelegate next) =>
        (http.Request.Method, http.Request.Path.Value) switch
        {
            ("POST", JoinProtocol.OfferPath) => HandleRequestAsync<OfferRequest, Offer>(http, request =>
                CreateOfferAsync(http, request)
            ),
            ("POST", JoinProtocol.JoinPath) => HandleRequestAsync<JoinRequest, JoinAnswer>(http, request =>
                JoinAsync(http, request)
            ),
            ("POST", JoinProtocol.RenewPath) => HandleRequestAsync<RenewRequest, IssuedCertificate>(http, request =>
                Task.FromResult(RenewCertificate(request))
            ),
            _ => next(http),
        };

    private async Task HandleRequestAsync<TRequest, TAnswer>(HttpContext http, Func<TRequest, Task<TAnswer>> answer)
    {
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
            size.MaxRequestBodySize = MaxBodyBytes;
        try
        {
            using var timeout = new CancellationTokenSource(BodyTimeout, clock);
            var request = await JsonSerializer.DeserializeAsync<TRequest>(
                http.Request.Body,
                JoinProtocol.JsonOptions,
                timeout.Token
            ) ?? throw new JsonException();
            await http.Response.WriteAsJsonAsync(await answer(request), JoinProtocol.JsonOptions, http.RequestAborted);
        }
        catch (Exception e) when (!http.RequestAborted.IsCancellationRequested && ToApiProblem(e) is { } problem)
        {
            await problem.ExecuteAsync(http);
        }
    }

    private static ApiProblem? ToApiProblem(Exception e) =>
        e switch
        {
            RefusalException refused => new(refused.Kind, e.Message),
            SchedulerUnavailableException => new(ProblemKind.SchedulerUnavailable, e.Message),
            TrustException => new(ProblemKind.Internal, e.Message + "."),
            JsonException => new(ProblemKind.InvalidJson, "This release of dcrond does not recognize the request."),
            BadHttpRequestException bad => new(ProblemKind.BadRequest with { Status = bad.StatusCode }, e.Message),
            OperationCanceledException => new(ProblemKind.BadRequest with { Status = 408 }, "The request timed out."),
            _ => null,
        };

    private async Task<Offer> CreateOfferAsync(HttpContext http, OfferRequest request) =>
        new(
            (await ValidateInvitationAsync(http, request.Token, request.Key)).Roles,
            Config.Etcd?.ManagedSettings is not null,
            clock.GetUtcNow(),
            SharedSettings.FindLocalStoreKeys(Config)
        )
        {
            EtcdVersion = Config.Etcd?.ManagedSettings?.KnownEtcdMembers.LastSavedMembership.Version,
        };

    private async Task<JoinAnswer> JoinAsync(HttpContext http, JoinRequest request)
    {
        var node = request.Node;
        var cancel = http.RequestAborted;
        var invitation = await ValidateInvitationAsync(http, request.Token, node.Key);
        CheckHosts(request.Hosts);
        const string malformed = "The name, roles, addresses or key of the node are malformed.";
        var remoting = IsWellFormed(request) ? NodeAddress.Parse(node.Remoting) : null;
        if (remoting is null || !request.Hosts.Contains(remoting.Host))
            throw new RefusalException(ProblemKind.InvalidDocument, malformed);
        if (
            !(request.IsLinked && node.IsOnlyExecutor())
            && await ReachabilityCheck.ProbeAsync(remoting, request.Nonce, clock) is { } unreached
        )
        {
            throw new RefusalException(
                ProblemKind.ClusterRefused,
                $"Node {Config.Name} cannot reach the new node at {node.Remoting} ({unreached}). "
                    + "Use --address to specify the address at which other nodes reach it, and open that port in its firewall. The invitation is still valid."
            );
        }

        // Consume the invitation before signing anything.
        var command = new TrustCommand.Admit(invitation.Id, invitation.Hash, node, request.Replace)
        {
            AcceptsExcerpt = true,
        };
        var admit = () => trustClient.SendCommandAsync(command, cancel);
        var entry = CreateAuditEntry(http, invitation.Id, $"node/{node.Name}") with
        {
            Detail = $"at {node.Remoting}, as {string.Join(", ", node.Roles)}",
        };
        var answer = await (
            audit?.RunAuditedChangeAsync(
                entry,
                admit,
                (e, a) => a.Refusal is { } why ? e.WithOutcome(AuditOutcome.Failed, why) : e.WithDoneOutcome(),
                cancel
            )
            ?? admit()
        );
        if (answer.Refusal is { } refusal)
            throw new RefusalException(ProblemKind.ClusterRefused, refusal);
        if (!answer.IsExcerpt)
            folder.ApplyUpdate((await trustClient.ReadRemainingPagesAsync(answer, cancel)).Cluster);
        var issued = folder.IssueCertificate(
            node.Key,
            request.Hosts,
            withKeys: true,
            answer.IsExcerpt ? answer.Book.Cluster : null
        );
        var grant = node.Roles.Contains(NodeRoles.Scheduler) ? StoreSetup.CreateJoinGrant(Config.Storage) : null;
        return new JoinAnswer(issued, SharedSettings.SelectForNode(node, Config, issued.Cluster).ToHocon(), grant);
    }

    // Does not ask the scheduler, which may be unavailable after a full outage. If this node missed a revocation, peers
    // still reject the new certificate by its key.
    private IssuedCertificate RenewCertificate(RenewRequest request)
    {
        CheckHosts(request.Hosts);
        if (folder.Trust.Current.Cluster.FindByKey(request.Key) is not { } node || !request.HasValidSignature())
            throw new RefusalException(ProblemKind.Forbidden, "The request is not signed by a node of this cluster.");
        if (node.RevokedAt is { } at)
            throw new RefusalException(
                ProblemKind.Forbidden,
                BuiltInCaTrustFiles.FormatRevokedMessage(node.Name, at) + "."
            );
        return folder.IssueCertificate(request.Key, request.Hosts);
    }

    private async Task<Invitation> ValidateInvitationAsync(HttpContext http, string text, string key)
    {
        const string blocked = "Too many invalid tokens from this address. Try again in a minute.";
        if (authenticationFailures.IsBlocked(http))
            throw new RefusalException(ProblemKind.TooManyRequests, blocked);
        if (Token.TryParse(text, out var token, out var problem))
        {
            var book = (
                await trustClient.SendCommandAsync(new TrustCommand.Show(token.Id, key), http.RequestAborted)
            ).Book;
            problem = book.WhyInvitationIsInvalid(token.Id, token.SecretHash, key, clock.GetUtcNow());
            if (problem is null)
                return book.Invitations.First(invitation => invitation.Id == token.Id);
        }

        authenticationFailures.RecordFailure(http);
        audit?.RecordEvent(CreateAuditEntry(http, token?.Id ?? "", "").WithOutcome(AuditOutcome.Denied, problem));
        throw new RefusalException(ProblemKind.Forbidden, problem);
    }

    private static AuditEntry CreateAuditEntry(HttpContext http, string invitation, string resource)
    {
        var address = RequestAuthentication.GetClientAddress(http).ToString();
        return new(new AuditCaller("invitation", invitation, invitation, address, "join"), "node.join", resource);
    }

    private static bool IsWellFormed(JoinRequest request)
    {
        if (
            request.Node
            is not { RevokedAt: null, RetiredAt: null, Roles.IsEmpty: false, Name: { Length: > 0 and <= 64 } name } node
        )
            return false;
        var hasValidCharacters = name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-');
        if (!hasValidCharacters || !char.IsAsciiLetterOrDigit(name[0]))
            return false;
        if (node.Roles.Intersect(NodeRoles.All).Count() != node.Roles.Length)
            return false;
        if (node.Https.Length > 0 && NodeAddress.Parse(node.Https) is null)
            return false;
        return NodeKeys.IsValidPublicKey(node.Key)
            && NodeKeys.VerifySignature(node.Key, request.Token, request.Signature);
    }

    private static void CheckHosts(ImmutableArray<string> hosts)
    {
        if (hosts.Length > MaxHosts || !hosts.All(NodeAddress.IsValidHost))
            throw new RefusalException(
                ProblemKind.InvalidDocument,
                $"A certificate can contain at most {MaxHosts} host names and IP addresses."
            );
    }
}
