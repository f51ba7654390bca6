using System.Collections.Immutable;
using Dcron.Core.Channels;
using Dcron.Core.Documents;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Channels;

public sealed class ChannelRulesSpec
{
    private const string Hook = "type=http url=A headers=H body=B",
        Mail = "type=email smtp.host=a smtp.user=U smtp.password=P";

    private static readonly ChannelKey Key = ChannelKey.Create();

    [Theory]
    [InlineData(Hook, "type=http jobs=x", "body=B headers=H jobs=x type=http url=A", "")]
    [InlineData(Hook, "type=http url=A headers=", "body=B type=http url=A", "")]
    [InlineData(Hook, "type=slack", "headers=H type=slack url=A", "")]
    [InlineData(Hook, "type=email", "type=email", "")]
    [InlineData(Hook, "type=http url=Z headers=N body=", "headers=N type=http url=Z", "")]
    [InlineData(Hook, "type=http url=Z", null, "body headers")]
    [InlineData(Hook, "type=http headers=HOST:z", null, "headers")]
    [InlineData(
        Mail,
        "type=email smtp.host=a smtp.from=f",
        "smtp.from=f smtp.host=a smtp.password=P smtp.user=U type=email",
        ""
    )]
    [InlineData(Mail, "type=email smtp.host=z", null, "smtp.password smtp.user")]
    [InlineData(Mail, "type=email smtp.host=a smtp.port=26", null, "smtp.password smtp.user")]
    [InlineData(Mail, "type=email smtp.host=a smtp.security=none smtp.user=U", null, "smtp.password")]
    [InlineData(Mail, "type=email", null, "smtp.password smtp.user")]
    public void An_omitted_credential_is_kept_only_for_the_same_destination(
        string stored,
        string given,
        string? merged,
        string refused
    )
    {
        var channel = EncryptedChannel(stored);
        var problems = new List<Problem>();

        var values = ChannelRules.MergeWithStoredCredentials(
            channel,
            ChannelKey.DecryptCredentials(channel, [Key]),
            Values(given),
            problems
        );

        Assert.Equal(refused, string.Join(' ', problems.Select(problem => problem.Field)));
        if (merged is not null)
            Assert.Equal(Values(merged), values);
    }

    [Fact]
    public void Credentials_decrypt_only_with_the_same_key_channel_and_server()
    {
        var channel = EncryptedChannel(Mail);
        var flipped = Convert.FromBase64String(channel.Ciphertext);
        flipped[^1] ^= 1;

        Assert.Equal(
            Values("smtp.user=U smtp.password=P"),
            ChannelKey.DecryptCredentials(channel, [ChannelKey.Create(), Key])
        );
        Assert.Null(ChannelKey.DecryptCredentials(channel, [ChannelKey.Create()]));
        ManagedChannel[] changed =
        [
            channel with
            {
                Name = "b",
            },
            channel with
            {
                Settings = channel.Settings.SetItem("smtp.host", "z"),
            },
            channel with
            {
                Ciphertext = Convert.ToBase64String(flipped),
            },
            channel with
            {
                Ciphertext = "?",
            },
            channel with
            {
                Ciphertext = "",
            },
        ];
        Assert.All(changed, one => Assert.Null(ChannelKey.DecryptCredentials(one, [Key])));
        Assert.DoesNotContain(Key.Text, $"{Key}");
    }

    [Fact]
    public void A_change_that_is_based_on_an_earlier_revision_is_refused()
    {
        var channels = ChannelRules
            .EvaluateCommand([], new ChannelCommand.Put(EncryptedChannel(Hook), []), version: 5)
            .Entry.ApplyTo([]);

        Assert.Contains(
            "another request",
            ChannelRules.EvaluateCommand(channels, new ChannelCommand.Put(EncryptedChannel(Mail), []), 6).Refusal
        );
        Assert.Equal(
            6,
            ChannelRules
                .EvaluateCommand(channels, new ChannelCommand.Put(EncryptedChannel(Mail) with { Revision = 5 }, []), 6)
                .Entry.Saved[0]
                .Revision
        );
        Assert.True(ChannelRules.EvaluateCommand(channels, new ChannelCommand.Put(channels[0], []), 6).Entry.IsEmpty);
        Assert.True(
            ChannelRules
                .EvaluateCommand(channels, new ChannelCommand.Restore([EncryptedChannel(Mail)]), 6)
                .Entry.IsEmpty
        );
    }

    [Fact]
    public void The_number_and_size_of_channels_are_limited()
    {
        ImmutableArray<ManagedChannel> full =
        [
            .. Enumerable
                .Range(0, ChannelRules.MaxChannels)
                .Select(i => new ManagedChannel($"c{i}", Values("type=email"))),
        ];
        var problems = new List<Problem>();

        ChannelRules.MergeWithStoredCredentials(
            null,
            ChannelField.EmptyValues,
            Values("type=http body=" + new string('x', ChannelRules.MaxBytesPerChannel)),
            problems
        );

        Assert.Contains("8192 bytes", Assert.Single(problems).Message);
        Assert.Contains(
            "at most 200",
            ChannelRules.EvaluateCommand(full, new ChannelCommand.Put(EncryptedChannel(Hook), []), 1).Refusal
        );
        Assert.Equal(
            "",
            ChannelRules
                .EvaluateCommand(full, new ChannelCommand.Put(EncryptedChannel(Hook) with { Name = "c1" }, []), 1)
                .Refusal
        );
    }

    [Fact]
    public void The_audit_log_lists_changed_credentials_without_their_values() =>
        Assert.Equal(
            "url entered; headers removed; jobs = x",
            ChannelRules.DescribeChanges(Values(Hook), Values("type=http url=Z body=B jobs=x"))
        );

    [Fact]
    public void A_document_with_every_field_round_trips()
    {
        var values = ChannelField.EmptyValues.AddRange(
            ChannelField.All.Select(field =>
                KeyValuePair.Create(
                    field.Name,
                    field.Kind switch
                    {
                        ChannelFieldKind.Flag => "off",
                        ChannelFieldKind.Number => "7",
                        ChannelFieldKind.Text => "ä",
                        _ => "a\nb",
                    }
                )
            )
        );

        Assert.Equal(values, ChannelDocument.Read(ChannelDocument.Write(values), out var problems));
        Assert.Empty(problems);
    }

    private static ImmutableSortedDictionary<string, string> Values(string pairs) =>
        ChannelField.EmptyValues.AddRange(
            pairs.Split(' ').Select(pair => pair.Split('=')).Select(pair => KeyValuePair.Create(pair[0], pair[1]))
        );

    private static ManagedChannel EncryptedChannel(string pairs)
    {
        var settings = Values(pairs)
            .RemoveRange(ChannelField.All.Where(field => field.IsCredential).Select(field => field.Name));
        return Key.EncryptCredentials(new ManagedChannel("a", settings), Values(pairs).RemoveRange(settings.Keys));
    }
}
