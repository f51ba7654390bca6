using Dcron.Core.Alerts;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Alerts;

/// <summary>Debian's Postfix, as <c>./build.sh deps</c> unpacks it, on loopback with local delivery only.</summary>
public sealed class PostfixSpec : IDisposable
{
    private static readonly string Libraries = TestCache.PathOf("postfix/usr/lib/postfix");

    private readonly string folder = Directory.CreateTempSubdirectory("dcron-postfix-").FullName;
    private readonly int port = FreePorts.Next();

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task A_strict_Postfix_accepts_the_HELO_name_and_delivers_to_known_recipients()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/dpkg") && Environment.IsPrivilegedProcess, "needs root on Debian");
        await ConfigureAsync();
        await using var postfix = new Command($"{Libraries}/sbin/master", "-c", folder, "-s", "-d")
        {
            Variables = { ["LD_LIBRARY_PATH"] = Libraries },
        }.Start();
        await postfix.WaitForOutputAsync("daemon started");

        var receipt = await SendAsync("");

        Assert.Equal(
            (DeliveryState.Delivered, "full@example.org"),
            (receipt.State, string.Concat(receipt.DeferredRecipients))
        );
        Assert.Contains("rejected for gone@example.org (550 5.1.1", receipt.Detail);
        await postfix.WaitForOutputAsync("status=sent");
        var mail = await File.ReadAllTextAsync(
            Assert.Single(Directory.GetFiles($"{folder}/mail/ops/new")),
            TestContext.Current.CancellationToken
        );
        Assert.Contains("Cause: code 7", mail);
        Assert.Contains("504 5.5.2 <bare>: Helo command rejected", (await SendAsync("bare")).Detail);
    }

    private async Task<DeliveryResult> SendAsync(string helo)
    {
        using var channel = new TestChannel(
            $$"""
            dcron.alerts.smtp { host = "127.0.0.1", port = {{port}}, security = none, from = "dcron@example.org", helo-name = "{{helo}}" }
            dcron.alerts.email.to = ["full@example.org", "gone@example.org", "ops@example.org"]
            """
        );
        return await channel.SendAsync([.. TestChannel.Failures(8)]);
    }

    private async Task ConfigureAsync()
    {
        await File.WriteAllTextAsync(
            $"{folder}/main.cf",
            $$"""
            compatibility_level = 3.6
            queue_directory = {{folder}}/queue
            data_directory = {{folder}}/data
            daemon_directory = {{Libraries}}/sbin
            shlib_directory = no
            meta_directory = {{folder}}
            mail_owner = daemon
            setgid_group = mail
            import_environment = MAIL_CONFIG LD_LIBRARY_PATH
            maillog_file = /dev/stdout
            myhostname = mail.dcron.test
            inet_interfaces = 127.0.0.1
            inet_protocols = ipv4
            mynetworks = 127.0.0.1
            mydestination =
            alias_maps =
            local_recipient_maps =
            smtpd_peername_lookup = no
            default_transport = error
            virtual_mailbox_domains = example.org
            virtual_mailbox_base = {{folder}}/mail
            virtual_mailbox_maps = inline:{ ops@example.org=ops/, full@example.org=full/ }
            virtual_uid_maps = static:65534
            virtual_gid_maps = static:65534
            smtpd_helo_restrictions = reject_invalid_helo_hostname, reject_non_fqdn_helo_hostname
            smtpd_relay_restrictions = reject_unauth_destination
            smtpd_recipient_restrictions = check_recipient_access inline:{ {full@example.org = 450 4.2.2 Mailbox full} }
            """
        );
        await File.WriteAllTextAsync(
            $"{folder}/master.cf",
            $"""
            127.0.0.1:{port} inet n - n - - smtpd
            cleanup unix n - n - 0 cleanup
            qmgr unix n - n 300 1 qmgr
            rewrite unix - - n - - trivial-rewrite
            virtual unix - n n - - virtual
            postlog unix-dgram n - n - 1 postlogd
            """
        );
        // Backdate the configuration files, because Postfix waits if they were just modified.
        await new Command(
            "bash",
            "-ec",
            """
            mkdir -p data mail queue/{incoming,active,deferred,bounce,defer,flush,hold,trace,corrupt,private,public,pid,maildrop}
            chmod -R a+rX .; chown daemon data queue/*; chown root queue/pid; chown 65534 mail; touch -d '1 min ago' *.cf
            """
        )
        {
            Folder = folder,
        }.OutputAsync();
    }
}
