using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// The change log for undo.
internal static partial class WireMapper
{
    public static partial Proto.RecordChanges ToProto(this RecordChanges model);

    public static partial RecordChanges ToCore(this Proto.RecordChanges proto);

    public static partial Proto.ListChanges ToProto(this ListChanges model);

    public static partial ListChanges ToCore(this Proto.ListChanges proto);

    public static partial Proto.FindChange ToProto(this FindChange model);

    public static partial FindChange ToCore(this Proto.FindChange proto);

    public static partial Proto.ChangeAnswer ToProto(this ChangeAnswer model);

    public static partial ChangeAnswer ToCore(this Proto.ChangeAnswer proto);

    public static partial Proto.ChangeEntry ToProto(this ChangeEntry model);

    public static partial ChangeEntry ToCore(this Proto.ChangeEntry proto);

    public static partial Proto.ChangeSnapshot ToProto(this ChangeSnapshot model);

    public static partial ChangeSnapshot ToCore(this Proto.ChangeSnapshot proto);

    private static int ConvertEnum(StepTarget word) => (int)word;

    private static StepTarget ToStepTarget(int number) => RequireDefined((StepTarget)number);

    private static int ConvertEnum(StepAction word) => (int)word;

    private static StepAction ToStepAction(int number) => RequireDefined((StepAction)number);

    private static int ConvertEnum(StepState word) => (int)word;

    private static StepState ToStepState(int number) => RequireDefined((StepState)number);
}
