using Dcron.Cli.Commands;

namespace Dcron.Cli.Calendars;

internal static class CalendarCommands
{
    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create(
            "calendar",
            "Manages calendars, which define the days and times when jobs do not run.",
            CalendarReadVerbs.BuildListVerb(options),
            CalendarReadVerbs.BuildShowVerb(options),
            CalendarWriteVerbs.BuildApplyVerb(options),
            CalendarWriteVerbs.BuildImportVerb(options),
            CalendarWriteVerbs.BuildDeleteVerb(options),
            CalendarReadVerbs.BuildPreviewVerb(options)
        );
}
