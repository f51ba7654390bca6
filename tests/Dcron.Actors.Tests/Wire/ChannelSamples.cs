using Dcron.Core.Backups;
using Dcron.Core.Channels;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

internal static class ChannelSamples
{
    private static ManagedChannel SlackChannel =>
        new("ops", ChannelField.EmptyValues.Add("type", "slack").Add("jobs", "a\nb"))
        {
            Credentials = ["url"],
            KeyId = "0123456789abcdef",
            Ciphertext = "c2VhbGVk",
            Revision = 4,
            UpdatedAt = BeforeNoon,
            UpdatedBy = "ada",
        };

    public static (string, object)[] CreateAll() =>
        [
            ("che", new ChannelEntry([SlackChannel], ["former"])),
            ("chp", new ChannelCommand.Put(SlackChannel, [new("key")])),
            ("chd", new ChannelCommand.Delete("ops")),
            ("chr", new ChannelCommand.Restore([SlackChannel])),
            ("cha", new ChannelAnswer(true, "why") { Unreached = ["web-1"] }),
            ("chu", new ChannelsUpdate(-7, 2, 4, [SlackChannel], [new("key")])),
            ("chc", new ChannelsConfirmed(-7, 4, [new("key")])),
            ("bkr.channels", new ReadBackup(BackupPart.Channels)),
            ("bkp.channels", new BackupPage { Channels = [SlackChannel] }),
        ];
}
