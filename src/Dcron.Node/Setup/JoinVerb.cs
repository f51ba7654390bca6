using Dcron.Actors.Stores;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;

namespace Dcron.Node.Setup;

/// <summary><c>dcrond join</c>: obtains this machine's certificate and settings. All possible checks run before the
/// invitation is consumed.</summary>
internal static class JoinVerb
{
    private const string KeyFileName = "join.key";

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromMinutes(5);

    public static async Task RunAsync(
        SetupArguments call,
        string address,
        string text,
        bool replace,
        CancellationToken cancel
    )
    {
        var (token, fingerprint) = ParseInvitation(text);
        var draft = new NodeDraft(call);
        if (call.ReplacesLocalNode)
            draft.MergeSavedSettings(keepsAddress: false, TrustSettings.RolesKey);
        else if (draft.FindExistingCredentials() is { } there)
        {
            ReportExistingNode(there, draft, fingerprint, call);
            return;
        }

        string[] roles = [NodeRoles.Scheduler, NodeRoles.Api];
        // Ignore the validity dates, so that a wrong clock is reported as clock skew.
        using var signer = new SignerClient(
            ParseAddress(address),
            shown => CertificateChains.ValidateByFingerprint(shown, fingerprint, roles, now: null),
            RequestTimeout
        );
        var keyFile = Path.Combine(draft.DataDir, KeyFileName);
        using var key = File.Exists(keyFile)
            ? TrustException.ReadFile(keyFile, Pem.ReadPrivateKey)
            : CertificateAuthority.NewKey();
        var offerRequest = new OfferRequest(token, NodeKeys.ExportPublicKey(key));
        var offer = await signer.PostAsync<Offer>(JoinProtocol.OfferPath, offerRequest, cancel);
        CheckClockSkew(call.Clock.GetUtcNow(), offer.Clock);
        draft.SetAddresses(signer.LocalAddress!.ToString());
        var config = await BuildConfigFromOfferAsync(draft, offer);

        var bound = new IPEndPoint(PortCheck.ResolveRemotingAddress(config.RemotingHost), config.RemotingPort);
        using var callBack = new ReachabilityCheck(bound);
        var node = NodeDraft.ToTrustedNode(config, key);
        var signature = NodeKeys.Sign(key, token);
        var request = new JoinRequest(token, node, draft.CertificateHosts, replace, callBack.Nonce, signature)
        {
            IsLinked =
                config.Hocon.GetString(ConnectionRules.ConnectionSettingKey) != "member"
                && ConnectionRules.WhyCannotLink(config.RawSettings) is null,
        };
        var answer = await SaveKeyAndRequestAsync(key, keyFile, () =>
            signer.PostAsync<JoinAnswer>(JoinProtocol.JoinPath, request, cancel)
        );
        draft.Merge(HoconFile.ParseText(answer.Settings, $"the settings of {address}"));
        config = draft.BuildConfig();
        if (answer.StoreGrant is { } grant)
            await StoreSetup.EnsureMemberCanRunAsync(config.Storage, grant);
        var storeMessage = draft.Commit(config, answer.Issued, key, answer.StoreGrant);
        File.Delete(keyFile);
        // The node uses the store of its new cluster from now on.
        File.Delete(WitnessFile.GetPath(config.DataDir, config.Name));
        ReportJoined(call.Out, draft, config, answer.Issued.Cluster, storeMessage);
        if (!call.CallerStartsNode)
            await call.Out.WriteLineAsync($"\nNext:\n  Start the node:  {draft.StartCommand}");
    }

    private static async Task<NodeConfig> BuildConfigFromOfferAsync(NodeDraft draft, Offer offer)
    {
        var roles = draft.Roles ?? offer.Roles;
        var isScheduler = roles.Contains(NodeRoles.Scheduler);
        if (isScheduler && offer.LocalKeys.FirstOrDefault(key => !draft.HasSetting(key)) is { } local)
        {
            throw new StartException(
                NodeExitCode.ConfigurationError,
                "The inviting node connects to the store over loopback or a Unix socket, which would be a different "
                    + $"store on this machine. Specify how to reach the same store with --set {local}=... The invitation is still valid."
            );
        }

        draft.Set(TrustSettings.RolesKey, roles);
        if (draft.HasSetting("dcron.cluster.alone"))
            draft.Set("dcron.cluster.alone", "off");
        var runsEtcd = offer.RunsEtcd && isScheduler;
        if (runsEtcd)
            draft.Set(ManagedEtcdKeys.EnabledKey, "on");
        var config = draft.BuildConfig();
        NodePorts.EnsureBindable(config);
        // Check that etcd can run here. The check cannot use the store grant, which is secret and arrives only with the
        // certificate.
        if (runsEtcd)
            await StoreSetup.EnsureMemberCanRunAsync(config.Storage, joins: true, offer.EtcdVersion);
        return config;
    }

    // Saves the key first, so that a lost response can be requested again. A refusal leaves no new files behind.
    private static async Task<JoinAnswer> SaveKeyAndRequestAsync(ECDsa key, string file, Func<Task<JoinAnswer>> ask)
    {
        var folder = Path.GetDirectoryName(file)!;
        var hadFolder = Directory.Exists(folder);
        var hadKey = File.Exists(file);
        PrivateFile.CreateFolder(folder);
        PrivateFile.Write(file, key.ExportPkcs8PrivateKeyPem());
        try
        {
            return await ask();
        }
        catch (StartException e) when (e.ExitCode == NodeExitCode.Refused)
        {
            if (!hadKey)
                File.Delete(file);
            if (!hadFolder)
                Directory.Delete(folder);
            throw;
        }
        catch (StartException e)
        {
            const string remedy = "Run the same command again: the invitation remains valid for this data directory.";
            throw new StartException(e.ExitCode, $"{e.Message} {remedy}", e);
        }
    }

    private static (string Token, string Fingerprint) ParseInvitation(string text)
    {
        if (!Token.TryParse(text, out var token, out var problem))
            throw new StartException(NodeExitCode.UsageError, problem);
        return token is { Kind: Token.JoinKind, Fingerprint: { } fingerprint }
            ? (token.Text, fingerprint)
            : throw new StartException(
                NodeExitCode.UsageError,
                "This token is not an invitation: invitations start with dcron_join_. Create one with 'dcron node invite'."
            );
    }

    private static string ParseAddress(string text)
    {
        var bare = text.StartsWith("https://", StringComparison.Ordinal) ? text["https://".Length..] : text;
        bare = bare.TrimEnd('/');
        if (NodeAddress.Parse(bare) is not null)
            return bare;
        var problem = $"'{text}' is not a valid node address, such as host1:8080.";
        throw new StartException(
            NodeExitCode.UsageError,
            $"{problem} Use the command that 'dcron node invite' prints."
        );
    }

    private static void CheckClockSkew(DateTimeOffset own, DateTimeOffset theirs)
    {
        var apart = (own - theirs).Duration();
        if (apart <= MaxClockSkew)
            return;
        var much =
            $"{DurationText.Format(TimeSpan.FromMinutes(Math.Round(apart.TotalMinutes)))} {(own > theirs ? "ahead of" : "behind")}";
        throw new StartException(
            NodeExitCode.Refused,
            $"This machine's clock is {much} the cluster's: {own:u} here, {theirs:u} there. "
                + "Jobs would start at the wrong time. Correct the clock that is off, preferably with NTP, and join again: the invitation is still valid."
        );
    }

    private static void ReportExistingNode(
        NodeCredentials there,
        NodeDraft draft,
        string fingerprint,
        SetupArguments call
    )
    {
        var output = call.Out;
        var name = CertificateChains.GetSubjectName(there.Certificate);
        if (there.GetRevocationTime(there.Certificate) is { } at)
            throw new StartException(NodeExitCode.Refused, BuiltInCaTrustFiles.FormatRevokedMessage(name, at) + ".");
        if (CertificateChains.ValidateByFingerprint(there.Certificate, fingerprint, [], now: null) is not null)
        {
            throw new StartException(
                NodeExitCode.Refused,
                $"{draft.DataDir} belongs to node {name} of another cluster ({there.Cluster.Id}); nothing was changed. "
                    + (
                        call.CallerStartsNode
                            ? "Stop the service, and move that directory elsewhere."
                            : "Choose another directory with --data-dir."
                    )
            );
        }

        output.WriteLine($"{draft.DataDir} already belongs to node {name} of this cluster; nothing was changed.");
        if (!call.CallerStartsNode)
            output.WriteLine($"  Start it:  {draft.StartCommand}");
        output.WriteLine(
            "If the node was revoked while offline, move that directory elsewhere and join again with an unused invitation."
        );
    }

    private static void ReportJoined(
        TextWriter output,
        NodeDraft draft,
        NodeConfig config,
        ClusterTrust cluster,
        string? storeMessage
    )
    {
        output.WriteLine(
            $"{config.Name} has joined the cluster {cluster.Id} as {string.Join(", ", config.Roles)}, at {config.RemotingAddress}."
        );
        output.WriteLine($"Its settings and keys are in {draft.DataDir}.");
        if (storeMessage is not null)
            output.WriteLine(storeMessage);
        else if (new SqliteFolder(draft.DataDir).UnmigratedJournalWarning is not null)
            output.WriteLine(
                "The jobs in that directory's journal.db are not part of the cluster: the file is kept, but they no longer run."
            );
        if (config.HasRole(NodeRoles.Executor))
            output.WriteLine(
                "Jobs without target tags will also run here, so this machine needs their programs and secrets."
            );
        draft.WarnAboutKeyAccess(config);
    }
}
