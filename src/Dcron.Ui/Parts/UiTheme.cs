using MudBlazor;

namespace Dcron.Ui.Parts;

/// <summary>The MudBlazor colours and fonts, which <c>ui.css</c> also uses.</summary>
internal static class UiTheme
{
    // The node serves only Inter's Latin subset. Other scripts use the system's fonts.
    private static readonly string[] FontFamilies = ["Inter", "system-ui", "sans-serif"];

    public static readonly MudTheme Theme = new()
    {
        PaletteLight = new PaletteLight
        {
            Primary = "#2a4fd0",
            Secondary = "#0e7490",
            Tertiary = "#7c3aed",
            Success = "#106a31",
            Error = "#c81e1e",
            Warning = "#b45309",
            Info = "#0369a1",
            Background = "#f5f6f9",
            Surface = "#ffffff",
            BackgroundGray = "#eceef3",
            AppbarBackground = "#ffffff",
            AppbarText = "#1b2333",
            DrawerBackground = "#ffffff",
            DrawerText = "#3b4558",
            DrawerIcon = "#5b667a",
            TextPrimary = "#1b2333",
            TextSecondary = "#57617a",
            TextDisabled = "#8d96aa",
            ActionDefault = "#57617a",
            LinesDefault = "#e2e5ec",
            LinesInputs = "#b9c0cf",
            TableLines = "#e9ebf1",
            Divider = "#e2e5ec",
            TableHover = "#f2f5fd",
        },
        PaletteDark = new PaletteDark
        {
            Primary = "#8aa6ff",
            PrimaryContrastText = "#0d1220",
            Secondary = "#5cc4dc",
            Tertiary = "#b794ff",
            Success = "#5ed28a",
            Error = "#ff8585",
            Warning = "#f3b35a",
            Info = "#6cc3f5",
            SuccessContrastText = "#0d1220",
            ErrorContrastText = "#0d1220",
            WarningContrastText = "#0d1220",
            InfoContrastText = "#0d1220",
            Background = "#0e131d",
            Surface = "#161c29",
            BackgroundGray = "#111724",
            AppbarBackground = "#121825",
            AppbarText = "#e6eaf3",
            DrawerBackground = "#121825",
            DrawerText = "#c2cadb",
            DrawerIcon = "#97a2b8",
            TextPrimary = "#e6eaf3",
            TextSecondary = "#a3adc2",
            TextDisabled = "#6d778c",
            ActionDefault = "#a3adc2",
            LinesDefault = "#262f42",
            LinesInputs = "#46526b",
            TableLines = "#222a3b",
            Divider = "#262f42",
            TableHover = "#1b2334",
        },
        LayoutProperties = new LayoutProperties
        {
            DefaultBorderRadius = "8px",
            AppbarHeight = "56px",
            DrawerWidthLeft = "212px",
        },
        Typography = new Typography
        {
            Default = new DefaultTypography
            {
                FontFamily = FontFamilies,
                FontSize = "0.875rem",
                LineHeight = "1.45",
                LetterSpacing = "normal",
            },
            H1 = new H1Typography
            {
                FontSize = "1.5rem",
                FontWeight = "650",
                LineHeight = "1.25",
                LetterSpacing = "-0.015em",
            },
            H2 = new H2Typography
            {
                FontSize = "1.0625rem",
                FontWeight = "620",
                LineHeight = "1.3",
                LetterSpacing = "-0.005em",
            },
            H6 = new H6Typography
            {
                FontSize = "1rem",
                FontWeight = "620",
                LineHeight = "1.3",
                LetterSpacing = "normal",
            },
            Button = new ButtonTypography
            {
                TextTransform = "none",
                FontWeight = "560",
                FontSize = "0.875rem",
                LetterSpacing = "normal",
            },
        },
    };
}
