using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Dcron.Application.Alerts;
using Dcron.Application.Alerts.Channels;
using Dcron.Application.Webhooks;
using Dcron.Core.Alerts;
using Dcron.Core.Channels;
using Dcron.Core.Definitions;
using Dcron.Core.RunReports;
using Dcron.Core.Schedules;
using Dcron.Node.Hocon;
using MailKit.Security;

namespace Dcron.Node.Configuration;

/// <summary>Reads <see cref="AlertSettings"/> from the configuration, and collects all validation problems.</summary>
internal sealed class AlertSettingsReader(SettingsReader all)
{
    // Slack splits a message near 4,000 characters, even inside a code block. Teams documents a 28 KB limit, but counts
    // more than the request's size.
    private const int SlackSize = 4000,
        TeamsSize = 20_000,
        MinSize = 1000;

    private static readonly TimeSpan Week = TimeSpan.FromDays(7);

    private static readonly Expected Repeat = new("a duration from 1m to 7d, or off", "4h", text =>
        text is "" or "off" || Expected.Between(TimeSpan.FromMinutes(1), Week).Accepts(text)
    );

    private static readonly Expected MaxSize = new(
        $"a size of at least {MinSize} bytes, or 0 for no limit",
        "20kB",
        text => ParseSize(text) is 0 or >= MinSize
    );

    // A single channel of these types can be configured directly under dcron.alerts.TYPE.
    internal static readonly string[] ShorthandTypes = ["webhook", "slack", "teams", "email"];

    private static readonly Expected Types = Expected.OneOf([.. ShorthandTypes, "http"]);
    private static readonly Expected Kinds = Expected.OneOf([.. AlertWords.IncidentKinds.Select(AlertWords.ToName)]);
    private static readonly Expected Label = new("name=value, in quotes", "\"team=billing\"", text =>
        JobLabel.TryParse(text, out _)
    );
    private static readonly Expected Zone = new("an IANA time zone", "Europe/Berlin", text =>
        TimeZones.Ids.Contains(text) || text == "UTC"
    );
    private static readonly Expected Mailboxes = new("email addresses", "[\"ops@example.org\"]", text =>
        MailSender.ParseMailbox(text) is not null
    );
    private static readonly Expected Recipients = new(
        "email addresses, or the word owner",
        "[\"ops@example.org\", owner]",
        text => text == AlertChannel.OwnerKeyword || Mailboxes.Accepts(text)
    );

    private static readonly Expected Names = new("job names, with * as a wildcard", "[\"payroll-*\"]", text =>
        JobId.TryOf(text.Replace('*', 'x'), out _)
    );

    private static readonly Expected HeloName = new("a host name or an IP address", "cron-1.example.org", text =>
        text.Length == 0 || (Ascii.IsValid(text) && Uri.CheckHostName(text) != UriHostNameType.Unknown)
    );

    private readonly SettingsReader root = all.Under(AlertSettings.Section);
    private readonly List<AlertChannel> channels = [];
    private readonly Dictionary<string, HttpTarget> targets = [];
    private readonly Dictionary<string, DigestSettings> letters = [];
    private readonly Dictionary<string, TimeZoneInfo> zones = [];
    private readonly Dictionary<string, SmtpSettings> mailServers = [];
    private TimeSpan repeat;

    /// <summary>Read on first use. Channels share the instance, because it keys the OAuth token cache.</summary>
    public SmtpSettings? DefaultSmtp { get; set; }

    private int PerHour => root.Number("per-hour", 1, 1_000_000, 60);

    public AlertSettings Read()
    {
        repeat = ReadRepeat(root, TimeSpan.Zero);
        foreach (var type in ShorthandTypes)
            if (root.Under(type) is var keys && keys.Keys().Any(key => !keys.List(key).IsEmpty))
                ReadChannel(type, type, keys);
        ReadEach("channels", (name, keys) => ReadChannel(name, keys.ReadValidated("type", Types, ""), keys));
        ReadEach("letters", ReadDigest);
        var heartbeat = root.Under("heartbeat");
        var second = TimeSpan.FromSeconds(1);
        return new AlertSettings
        {
            Policy = new AlertPolicy(
                [.. channels],
                root.Duration("group-wait", TimeSpan.Zero, Week),
                root.Duration("retry-for", TimeSpan.Zero, Week),
                root.Duration("node-grace", second, Week),
                root.Number("output-lines", 0, 100, 0)
            ),
            Targets = targets,
            Digests = letters,
            Zones = zones,
            MailServers = mailServers,
            KeyDir = root.Text("key-dir", "channel-keys"),
            ReadChannel = new ManagedChannelReader(all.Settings, DefaultSmtp).Read,
            HeartbeatUrl = heartbeat.IsSet("url") ? heartbeat.Url("url") : null,
            HeartbeatInterval = heartbeat.Duration("every", second, Week),
            OutageGrace = root.Duration("outage-grace", second, Week),
        };
    }

    private void ReadEach(string section, Action<string, SettingsReader> read)
    {
        var named = root.Under(section);
        if (root.List(section) is [_, ..])
            root.ReportProblem(section, "must be a section with one subsection per name, not a value");
        foreach (var name in named.Keys())
        {
            if (!ChannelRules.IsValidName(name))
                named.ReportProblem(
                    HoconPath.Shorten(name),
                    "a name may contain only letters, digits, '_' and '-', up to 64 characters"
                );
            else if (channels.Exists(other => other.Name == name))
                named.ReportProblem(name, "another channel or digest already has this name; choose a different one");
            else
                read(name, named.Under(name));
        }
    }

    private void ReadChannel(string name, string type, SettingsReader keys)
    {
        if (type.Length == 0)
            return;
        var zone = ReadTimeZone(keys);
        zones[name] = TimeZones.Find(zone) ?? TimeZoneInfo.Utc;
        var quiet = QuietHours.Parse(keys.Text("quiet-hours"), zone);
        if (quiet is null && keys.Text("quiet-hours").Length > 0)
            keys.ReportInvalid("quiet-hours", "two different times of day", "\"22:00-07:00\"");
        if (type == "email")
            mailServers[name] = ReadMailServer(keys.Section("smtp"));
        else
            targets[name] = ReadTarget(type, keys);

        // A grouped recovery would resolve the incident of its first job only.
        var groups =
            targets.GetValueOrDefault(name) is { } target && TemplatePayload.ResolvesIncidents(target) ? "off" : "on";
        channels.Add(
            new AlertChannel(name, type, keys.Number("per-hour", 1, 1_000_000, PerHour))
            {
                To = type == "email" ? ReadRecipients(keys, Recipients) : [],
                Jobs = keys.ReadValidatedList("jobs", Names),
                Labels = ReadLabels(keys, "labels"),
                ExceptLabels = ReadLabels(keys, "except-labels"),
                Owners = keys.List("owners"),
                Kinds =
                [
                    .. AlertWords.IncidentKinds.IntersectBy(keys.ReadValidatedList("kinds", Kinds), AlertWords.ToName),
                ],
                Quiet = quiet,
                GroupsAlerts = keys.ReadValidated("group", Expected.OnOff, groups) is "on" or "true",
                Repeat = ReadRepeat(keys, repeat),
            }
        );
        if (name != type || root.Under("channels").Keys().Contains(name))
            keys.RejectUnknownKeys();
    }

    // A missing URL is reported as a problem, so the node does not start with a null one.
    private static HttpTarget ReadTarget(string type, SettingsReader keys)
    {
        var isCustom = type == "http";
        var defaultMaxSize = type switch
        {
            "slack" => SlackSize,
            "teams" => TeamsSize,
            _ => 0,
        };
        return new HttpTarget
        {
            Url = keys.Url("url")!,
            Headers = keys.ParseOrReport("headers", () =>
                keys.List("headers").Select(HttpSender.ReadHeader).ToImmutableArray()
            ),
            Secret = keys.Text("secret"),
            Method = isCustom
                ? HttpMethod.Parse(keys.ReadValidated("method", Expected.OneOf("POST", "PUT", "PATCH", "GET"), "POST"))
                : HttpMethod.Post,
            Body = isCustom
                ? keys.ParseOrReport("body", () => DkronTemplate.Parse(keys.Text("body"), TemplatePayload.Variables))
                : null,
            MaxSize = ParseSize(keys.ReadValidated("max-size", MaxSize, $"{defaultMaxSize}")) ?? 0,
            ReturnsErrorCodes = type == "slack",
        };
    }

    private void ReadDigest(string name, SettingsReader keys)
    {
        var at = keys.Text("at");
        var zone = ReadTimeZone(keys);
        var window = keys.Text("window", RunReportWindow.Default);
        var cron = DayTime.TryParse(at, out var time) ? $"{time.Minute} {time.Hour} * * *" : at;
        var now = TimeProvider.System.GetUtcNow();
        if (
            !ScheduleParser.TryParse(cron, zone, JobId.Of("letter"), out var schedule, out _)
            || schedule.Next(DateTimeOffset.UnixEpoch) is null
        )
            keys.ReportInvalid("at", "a time of day or a cron schedule", "\"07:30\"");
        var clock = TimeZones.Find(zone) ?? TimeZoneInfo.Utc;
        if (!RunReportWindow.TryParse(window, now, clock, out _, out _))
            keys.ReportInvalid("window", $"a time such as {RunReportWindow.Examples}");
        var labels = keys.Text("label").Length > 0 ? ReadLabels(keys, "label") : [];
        var owner = keys.Text("owner");
        letters[name] = new DigestSettings(
            window,
            clock,
            labels.IsEmpty ? null : labels[0],
            owner.Length > 0 ? owner : null
        );
        mailServers[name] = ReadMailServer(null);
        channels.Add(
            new AlertChannel(name, "letter", PerHour)
            {
                Digest = schedule,
                To = ReadRecipients(keys, Mailboxes),
                Labels = labels,
                Owners = keys.List("owner"),
            }
        );
        keys.RejectUnknownKeys();
    }

    private static TimeSpan ReadRepeat(SettingsReader keys, TimeSpan otherwise) =>
        keys.ReadValidated("repeat", Repeat, "") is { Length: > 0 } text
            ? Quantity.Duration(text) ?? TimeSpan.Zero
            : otherwise;

    // The unit is optional here.
    private static int? ParseSize(string text) =>
        (Quantity.Bytes(text) ?? Quantity.Bytes(text + "B")) is { } bytes ? (int)Math.Min(bytes, int.MaxValue) : null;

    private string ReadTimeZone(SettingsReader keys) =>
        keys.ReadValidated("timezone", Zone, root.ReadValidated("timezone", Zone, "UTC"));

    private static ImmutableArray<string> ReadRecipients(SettingsReader keys, Expected expected)
    {
        if (keys.List("to").IsEmpty)
            keys.ReportInvalid("to", expected.What, expected.Example);
        return [.. keys.ReadValidatedList("to", expected).Distinct()];
    }

    private static ImmutableArray<JobLabel> ReadLabels(SettingsReader keys, string key) =>
        [
            .. keys.ReadValidatedList(key, Label)
                .Select(text => JobLabel.TryParse(text, out var label) ? label : default),
        ];

    // A channel's own SMTP server inherits no credentials: they would leak to another host.
    private SmtpSettings ReadMailServer(SettingsReader? own)
    {
        var shared = root.Under("smtp");
        if (own?.Keys().Any() != true)
            return DefaultSmtp ??= ReadSmtp(shared, shared, shared.Path);
        var server = ReadSmtp(own, shared, "smtp");
        own.RejectUnknownKeys();
        return server;
    }

    /// <param name="shared">The default SMTP section, which has the node-wide settings.</param>
    private static SmtpSettings ReadSmtp(SettingsReader keys, SettingsReader shared, string section)
    {
        if (Uri.CheckHostName(keys.Text("host")) == UriHostNameType.Unknown)
            keys.ReportInvalid("host", "the mail server's host name, without a port", "smtp.example.org");
        var from = MailSender.ParseMailbox(keys.Text("from"));
        if (from is null)
            keys.ReportInvalid("from", "the sender's address", "\"Dcron <dcron@example.org>\"");
        if (keys.Text("user").Length == 0 && keys.Text("password").Length > 0)
            keys.ReportInvalid("user", "the user name for the configured password", "dcron");
        var (security, port) = keys.ReadValidated(
            "security",
            Expected.OneOf("starttls", "tls", "none"),
            "starttls"
        ) switch
        {
            "tls" => (SecureSocketOptions.SslOnConnect, 465),
            "none" => (SecureSocketOptions.None, 25),
            _ => (SecureSocketOptions.StartTls, 587),
        };
        return new SmtpSettings
        {
            Section = section,
            Host = keys.Text("host"),
            Port = keys.Number("port", 0, 65535, 0) is > 0 and var given ? given : port,
            Security = security,
            From = from!,
            User = keys.Text("user"),
            Password = keys.Text("password"),
            Authorities = shared.FilePath("ca-file") is { } file ? ReadAuthorities(shared, file) : "",
            HeloName = shared.ReadValidated("helo-name", HeloName, ""),
            OAuth = keys == shared ? ReadOAuth(keys, keys.Under("oauth")) : null,
        };
    }

    private static OAuthSettings? ReadOAuth(SettingsReader smtp, SettingsReader keys)
    {
        if (keys.Keys().All(key => keys.List(key).IsEmpty))
            return null;
        // The request carries the client secret.
        if (
            !Uri.TryCreate(keys.Text("token-url"), UriKind.Absolute, out var url)
            || !(url.Scheme == "https" || url is { Scheme: "http", IsLoopback: true })
        )
            keys.ReportInvalid(
                "token-url",
                "an https URL",
                "\"https://login.microsoftonline.com/TENANT/oauth2/v2.0/token\""
            );
        if (keys.Text("client-id").Length == 0)
            keys.ReportInvalid("client-id", "the ID of the OAuth client");
        if (keys.Text("client-secret").Length == 0)
            keys.ReportInvalid("client-secret", "the secret of the OAuth client");
        if (smtp.Text("password").Length > 0)
            smtp.ReportProblem("password", "cannot be combined with oauth; remove one of them");
        else if (smtp.Text("user").Length == 0)
            smtp.ReportInvalid("user", "the mailbox that the OAuth client sends from", "\"dcron@example.org\"");
        return new OAuthSettings
        {
            TokenUrl = url!,
            ClientId = keys.Text("client-id"),
            ClientSecret = keys.Text("client-secret"),
            Scope = keys.Text("scope"),
        };
    }

    private static string ReadAuthorities(SettingsReader keys, string file)
    {
        try
        {
            var pem = File.ReadAllText(file);
            X509Certificate2.CreateFromPem(pem).Dispose();
            return pem;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            keys.ReportInvalid("ca-file", $"a file of PEM certificates ({e.Message})", "/etc/dcron/mail-ca.pem");
            return "";
        }
    }
}
