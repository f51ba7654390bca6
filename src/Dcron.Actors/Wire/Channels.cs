namespace Dcron.Actors.Wire;

// Managed notification channels.
internal static partial class WireMapper
{
    public static partial Proto.ChannelEntry ToProto(this ChannelEntry model);

    public static partial ChannelEntry ToCore(this Proto.ChannelEntry proto);

    public static partial Proto.PutChannel ToProto(this ChannelCommand.Put model);

    public static partial ChannelCommand.Put ToCore(this Proto.PutChannel proto);

    public static partial Proto.DeleteChannel ToProto(this ChannelCommand.Delete model);

    public static partial ChannelCommand.Delete ToCore(this Proto.DeleteChannel proto);

    public static partial Proto.RestoreChannels ToProto(this ChannelCommand.Restore model);

    public static partial ChannelCommand.Restore ToCore(this Proto.RestoreChannels proto);

    public static partial Proto.ChannelAnswer ToProto(this ChannelAnswer model);

    public static partial ChannelAnswer ToCore(this Proto.ChannelAnswer proto);

    public static partial Proto.ChannelsUpdate ToProto(this ChannelsUpdate model);

    public static partial ChannelsUpdate ToCore(this Proto.ChannelsUpdate proto);

    public static partial Proto.ChannelsConfirmed ToProto(this ChannelsConfirmed model);

    public static partial ChannelsConfirmed ToCore(this Proto.ChannelsConfirmed proto);
}
