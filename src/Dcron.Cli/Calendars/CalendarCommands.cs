using Dcron.Cli.Commands;

namespace Dcron.Cli.Calendars;

internal static class CalendarCommands
{
    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create(
            "calendar",
            "Manages calendars, which define the days and times when jobs do not run.",
            CalendarViews.BuildListVerb(options),
            CalendarViews.BuildShowVerb(options),
            CalendarChanges.BuildApplyVerb(options),
            CalendarChanges.BuildImportVerb(options),
            CalendarChanges.BuildDeleteVerb(options),
            CalendarViews.BuildPreviewVerb(options)
        );
}
