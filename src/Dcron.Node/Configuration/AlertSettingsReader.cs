using Dcron.Application.Alerts.Channels;
using Dcron.Application.Webhooks;
using Dcron.Core.Alerts;
using Dcron.Core.Channels;
using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.RunReports;
using Dcron.Core.Schedules;
using Dcron.Node.Hocon;
using MailKit.Security;

namespace Dcron.Node.Configuration;

/// <summary>Reads <see cref="AlertSettings"/> from the configuration, and collects all validation problems.</summary>
internal sealed class AlertSettingsReader(SettingsReader allSettings)
{
    // Slack splits a message near 4,000 characters, even inside a code block. Teams documents a 28 KB limit, but counts
    // more than the request's size.
    private const int SlackMaxMessageBytes = 4000,
        TeamsMaxMessageBytes = 20_000,
        MinMessageLimitBytes = 1000;

    private static readonly TimeSpan OneWeek = TimeSpan.FromDays(7);

    private static readonly ValueConstraint ExpectedRepeatInterval = new(
        "a duration from 1m to 7d, or off",
        "4h",
        text => text is "" or "off" || ValueConstraint.Between(TimeSpan.FromMinutes(1), OneWeek).Accepts(text)
    );

    private static readonly ValueConstraint ExpectedMaxSize = new(
        $"a size of at least {MinMessageLimitBytes} bytes, or 0 for no limit",
        "20kB",
        text => ParseSize(text) is 0 or >= MinMessageLimitBytes
    );

    // A single channel of these types can be configured directly under dcron.alerts.TYPE.
    internal static readonly string[] ShorthandChannelTypes = ["webhook", "slack", "teams", "email"];

    private static readonly ValueConstraint ExpectedChannelType = ValueConstraint.OneOf([
        .. ShorthandChannelTypes,
        "http",
    ]);
    private static readonly ValueConstraint ExpectedIncidentKinds = ValueConstraint.OneOf([
        .. AlertKinds.Incidents.Select(AlertKinds.ToName),
    ]);
    private static readonly ValueConstraint ExpectedLabel = new("name=value, in quotes", "\"team=billing\"", text =>
        JobLabel.TryParse(text, out _)
    );
    private static readonly ValueConstraint ExpectedTimeZone = new("an IANA time zone", "Europe/Berlin", text =>
        TimeZones.Find(text) is not null
    );
    private static readonly ValueConstraint ExpectedEmailAddresses = new(
        "email addresses",
        "[\"ops@example.org\"]",
        text => MailSender.ParseMailbox(text) is not null
    );
    private static readonly ValueConstraint ExpectedRecipients = new(
        "email addresses, or the word owner",
        "[\"ops@example.org\", owner]",
        text => text == AlertChannel.OwnerRecipientKeyword || ExpectedEmailAddresses.Accepts(text)
    );

    private static readonly ValueConstraint ExpectedJobPatterns = new(
        "job names, with * as a wildcard",
        "[\"payroll-*\"]",
        text =>
            text.Split(WatchedNames.NodeSeparator) is ([_] or [_, { Length: > 0 }]) and var parts
            && JobId.TryParse(parts[0].Replace('*', 'x'), out _)
    );

    private static readonly ValueConstraint ExpectedHeloName = new(
        "a host name or an IP address",
        "cron-1.example.org",
        text => text.Length == 0 || (Ascii.IsValid(text) && Uri.CheckHostName(text) != UriHostNameType.Unknown)
    );

    private readonly SettingsReader alertsSection = allSettings.ForSection(AlertSettings.ConfigSection);
    private readonly List<AlertChannel> channels = [];
    private readonly Dictionary<string, HttpTarget> httpTargetsByChannel = [];
    private readonly Dictionary<string, DigestSettings> digestsByName = [];
    private readonly Dictionary<string, ZoneClock> timeZonesByChannel = [];
    private readonly Dictionary<string, SmtpSettings> mailServers = [];
    private TimeSpan defaultRepeatInterval;

    /// <summary>The default mail server's settings, which are read on first use. Channels share this instance, because
    /// it is the key of the OAuth token cache.</summary>
    public SmtpSettings? DefaultSmtp { get; set; }

    private int DefaultMaxMessagesPerHour => alertsSection.ReadInt("per-hour", 1, 1_000_000, 60);

    public AlertSettings Read()
    {
        defaultRepeatInterval = ReadRepeatInterval(alertsSection, TimeSpan.Zero);
        foreach (var type in ShorthandChannelTypes)
            if (
                alertsSection.ForSection(type) is var keys
                && keys.GetChildKeys().Any(key => !keys.ReadList(key).IsEmpty)
            )
                ReadChannel(type, type, keys);
        ReadNamedSubsections("channels", (name, keys) =>
            ReadChannel(name, keys.ReadValidated("type", ExpectedChannelType, ""), keys)
        );
        ReadNamedSubsections("letters", ReadDigest);
        var heartbeat = alertsSection.ForSection("heartbeat");
        var second = TimeSpan.FromSeconds(1);
        return new AlertSettings
        {
            Policy = new AlertPolicy(
                [.. channels],
                alertsSection.ReadDuration("group-wait", TimeSpan.Zero, OneWeek),
                alertsSection.ReadDuration("retry-for", TimeSpan.Zero, OneWeek),
                alertsSection.ReadDuration("node-grace", second, OneWeek),
                alertsSection.ReadInt("output-lines", 0, 100, 0)
            ),
            HttpTargetsByChannel = httpTargetsByChannel,
            DigestsByChannel = digestsByName,
            TimeZonesByChannel = timeZonesByChannel,
            MailServers = mailServers,
            EncryptionKeyDirectory = alertsSection.ReadString("key-dir", "channel-keys"),
            ManagedChannelReader = new ManagedChannelReader(allSettings.Settings, DefaultSmtp).Read,
            HeartbeatUrl = heartbeat.IsSet("url") ? heartbeat.ReadUrl("url") : null,
            HeartbeatInterval = heartbeat.ReadDuration("every", second, OneWeek),
            OutageGracePeriod = alertsSection.ReadDuration("outage-grace", second, OneWeek),
        };
    }

    private void ReadNamedSubsections(string section, Action<string, SettingsReader> read)
    {
        var named = alertsSection.ForSection(section);
        if (alertsSection.ReadList(section) is [_, ..])
            alertsSection.ReportProblem(section, "must be a section with one subsection per name, not a value");
        foreach (var name in named.GetChildKeys())
        {
            if (!ChannelRules.IsValidName(name))
                named.ReportProblem(
                    HoconPath.TruncateForErrorMessage(name),
                    "a name may contain only letters, digits, '_' and '-', up to 64 characters"
                );
            else if (channels.Exists(other => other.Name == name))
                named.ReportProblem(name, "another channel or digest already has this name; choose a different one");
            else
                read(name, named.ForSection(name));
        }
    }

    private void ReadChannel(string name, string type, SettingsReader keys)
    {
        if (type.Length == 0)
            return;
        var zone = ReadTimeZone(keys);
        timeZonesByChannel[name] = TimeZones.Find(zone) ?? ZoneClock.Utc;
        var quiet = QuietHours.Parse(keys.ReadString("quiet-hours"), zone);
        if (quiet is null && keys.ReadString("quiet-hours").Length > 0)
            keys.ReportInvalid("quiet-hours", "two different times of day", "\"22:00-07:00\"");
        if (type == "email")
            mailServers[name] = ReadMailServer(keys.ForSeparatelyCheckedSection("smtp"));
        else
            httpTargetsByChannel[name] = ReadHttpTarget(type, keys);

        // Do not group notifications by default for a channel that resolves incidents. A grouped recovery message would
        // resolve only the incident of its first job.
        var target = httpTargetsByChannel.GetValueOrDefault(name);
        var groups = target is not null && TemplatePayload.ResolvesIncidents(target) ? "off" : "on";
        channels.Add(
            new AlertChannel(name, type, keys.ReadInt("per-hour", 1, 1_000_000, DefaultMaxMessagesPerHour))
            {
                EmailRecipients = type == "email" ? ReadRecipients(keys, ExpectedRecipients) : [],
                JobNamePatterns = keys.ReadValidatedList("jobs", ExpectedJobPatterns),
                RequiredLabels = ReadLabels(keys, "labels"),
                ExcludedLabels = ReadLabels(keys, "except-labels"),
                OwnerFilter = keys.ReadList("owners"),
                KindFilter =
                [
                    .. AlertKinds.Incidents.IntersectBy(
                        keys.ReadValidatedList("kinds", ExpectedIncidentKinds),
                        AlertKinds.ToName
                    ),
                ],
                QuietHours = quiet,
                GroupsAlerts = keys.ReadValidated("group", ValueConstraint.OnOff, groups) is "on" or "true",
                ReminderInterval = ReadRepeatInterval(keys, defaultRepeatInterval),
            }
        );
        if (name != type || alertsSection.ForSection("channels").GetChildKeys().Contains(name))
            keys.RejectUnknownKeys();
    }

    // The URL is null only if it is missing or invalid. That is reported as a problem, so the node does not start.
    private static HttpTarget ReadHttpTarget(string type, SettingsReader keys)
    {
        var isCustom = type == "http";
        var defaultMaxSize = type switch
        {
            "slack" => SlackMaxMessageBytes,
            "teams" => TeamsMaxMessageBytes,
            _ => 0,
        };
        return new HttpTarget
        {
            Url = keys.ReadUrl("url")!,
            Headers = keys.ParseOrReport("headers", () =>
                keys.ReadList("headers").Select(HttpSender.ParseHeader).ToImmutableArray()
            ),
            SigningSecret = keys.ReadString("secret"),
            Method = isCustom
                ? HttpMethod.Parse(
                    keys.ReadValidated("method", ValueConstraint.OneOf("POST", "PUT", "PATCH", "GET"), "POST")
                )
                : HttpMethod.Post,
            BodyTemplate = isCustom
                ? keys.ParseOrReport("body", () =>
                    DkronTemplate.Parse(keys.ReadString("body"), TemplatePayload.VariableNames)
                )
                : null,
            MaxBodyBytes = ParseSize(keys.ReadValidated("max-size", ExpectedMaxSize, $"{defaultMaxSize}")) ?? 0,
            HasErrorCodeInBody = type == "slack",
        };
    }

    private void ReadDigest(string name, SettingsReader keys)
    {
        var at = keys.ReadString("at");
        var zone = ReadTimeZone(keys);
        var window = keys.ReadString("window", RunReportWindow.DefaultRangeText);
        var cron = DayTime.TryParse(at, out var time) ? $"{time.Minute} {time.Hour} * * *" : at;
        var now = TimeProvider.System.GetUtcNow();
        var isParsed = ScheduleParser.TryParse(cron, zone, JobId.Parse("letter"), out var schedule, out _);
        if (!isParsed || schedule!.GetNextDueTime(DateTimeOffset.UnixEpoch) is null)
            keys.ReportInvalid("at", "a time of day or a cron schedule", "\"07:30\"");
        var clock = TimeZones.Find(zone) ?? ZoneClock.Utc;
        if (!RunReportWindow.TryParse(window, now, clock, out _, out _))
            keys.ReportInvalid("window", $"a time such as {RunReportWindow.ExampleRangesText}");
        var labels = keys.ReadString("label").Length > 0 ? ReadLabels(keys, "label") : [];
        var owner = keys.ReadString("owner");
        JobLabel? label = labels.IsEmpty ? null : labels[0];
        digestsByName[name] = new DigestSettings(window, clock, label, owner.Length > 0 ? owner : null);
        mailServers[name] = ReadMailServer(null);
        channels.Add(
            new AlertChannel(name, "letter", DefaultMaxMessagesPerHour)
            {
                DigestSchedule = schedule,
                EmailRecipients = ReadRecipients(keys, ExpectedEmailAddresses),
                RequiredLabels = labels,
                OwnerFilter = keys.ReadList("owner"),
            }
        );
        keys.RejectUnknownKeys();
    }

    private static TimeSpan ReadRepeatInterval(SettingsReader keys, TimeSpan otherwise) =>
        keys.ReadValidated("repeat", ExpectedRepeatInterval, "") is { Length: > 0 } text
            ? Quantity.ParseDuration(text) ?? TimeSpan.Zero
            : otherwise;

    // A size without a unit is read as bytes.
    private static int? ParseSize(string text) =>
        (Quantity.ParseByteSize(text) ?? Quantity.ParseByteSize(text + "B")) is { } bytes
            ? (int)Math.Min(bytes, int.MaxValue)
            : null;

    private string ReadTimeZone(SettingsReader keys)
    {
        var defaultZone = alertsSection.ReadValidated("timezone", ExpectedTimeZone, "UTC");
        return keys.ReadValidated("timezone", ExpectedTimeZone, defaultZone);
    }

    private static ImmutableArray<string> ReadRecipients(SettingsReader keys, ValueConstraint expected)
    {
        if (keys.ReadList("to").IsEmpty)
            keys.ReportInvalid("to", expected.Description, expected.Example);
        return [.. keys.ReadValidatedList("to", expected).Distinct()];
    }

    private static ImmutableArray<JobLabel> ReadLabels(SettingsReader keys, string key) =>
        [
            .. keys.ReadValidatedList(key, ExpectedLabel)
                .Select(text => JobLabel.TryParse(text, out var label) ? label : default),
        ];

    // A channel's own SMTP server inherits no credentials: they would leak to another host.
    private SmtpSettings ReadMailServer(SettingsReader? own)
    {
        var shared = alertsSection.ForSection("smtp");
        if (own?.GetChildKeys().Any() != true)
            return DefaultSmtp ??= ReadSmtp(shared, shared, shared.Path);
        var server = ReadSmtp(own, shared, "smtp");
        own.RejectUnknownKeys();
        return server;
    }

    /// <param name="shared">The default SMTP section, which has the node-wide settings.</param>
    private static SmtpSettings ReadSmtp(SettingsReader keys, SettingsReader shared, string section)
    {
        if (Uri.CheckHostName(keys.ReadString("host")) == UriHostNameType.Unknown)
            keys.ReportInvalid("host", "the mail server's host name, without a port", "smtp.example.org");
        var from = MailSender.ParseMailbox(keys.ReadString("from"));
        if (from is null)
            keys.ReportInvalid("from", "the sender's address", "\"Dcron <dcron@example.org>\"");
        if (keys.ReadString("user").Length == 0 && keys.ReadString("password").Length > 0)
            keys.ReportInvalid("user", "the user name for the configured password", "dcron");
        var mode = keys.ReadValidated("security", ValueConstraint.OneOf("starttls", "tls", "none"), "starttls");
        var (security, port) = mode switch
        {
            "tls" => (SecureSocketOptions.SslOnConnect, 465),
            "none" => (SecureSocketOptions.None, 25),
            _ => (SecureSocketOptions.StartTls, 587),
        };
        return new SmtpSettings
        {
            ConfigSection = section,
            Host = keys.ReadString("host"),
            Port = keys.ReadInt("port", 0, 65535, 0) is > 0 and var given ? given : port,
            Security = security,
            From = from!,
            User = keys.ReadString("user"),
            Password = keys.ReadString("password"),
            CaCertificatesPem = shared.ReadFilePath("ca-file") is { } file ? ReadCaFile(shared, file) : "",
            HeloName = shared.ReadValidated("helo-name", ExpectedHeloName, ""),
            OAuth = keys == shared ? ReadOAuth(keys, keys.ForSection("oauth")) : null,
        };
    }

    private static OAuthSettings? ReadOAuth(SettingsReader smtp, SettingsReader keys)
    {
        if (keys.GetChildKeys().All(key => keys.ReadList(key).IsEmpty))
            return null;
        const string exampleUrl = "\"https://login.microsoftonline.com/TENANT/oauth2/v2.0/token\"";
        // Require HTTPS except on loopback, because the token request carries the client secret.
        var isUrl = Uri.TryCreate(keys.ReadString("token-url"), UriKind.Absolute, out var url);
        if (!isUrl || url is not ({ Scheme: "https" } or { Scheme: "http", IsLoopback: true }))
            keys.ReportInvalid("token-url", "an https URL", exampleUrl);
        if (keys.ReadString("client-id").Length == 0)
            keys.ReportInvalid("client-id", "the ID of the OAuth client");
        if (keys.ReadString("client-secret").Length == 0)
            keys.ReportInvalid("client-secret", "the secret of the OAuth client");
        if (smtp.ReadString("password").Length > 0)
            smtp.ReportProblem("password", "cannot be combined with oauth; remove one of them");
        else if (smtp.ReadString("user").Length == 0)
            smtp.ReportInvalid("user", "the mailbox that the OAuth client sends from", "\"dcron@example.org\"");
        return new OAuthSettings
        {
            TokenUrl = url!,
            ClientId = keys.ReadString("client-id"),
            ClientSecret = keys.ReadString("client-secret"),
            Scope = keys.ReadString("scope"),
        };
    }

    private static string ReadCaFile(SettingsReader keys, string file)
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
