using System.Text.Json.Nodes;
using Dcron.Ui.Editor;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using MudBlazor;

namespace Dcron.Ui.Tests.Editor;

/// <summary>Tests that typed text survives when a live update renders the form between a keystroke and the end of the
/// debounce interval.</summary>
public sealed class DraftFieldSpec
{
    [Theory]
    [InlineData("save")]
    [InlineData("debounce")]
    [InlineData("blur")]
    public async Task A_render_does_not_discard_pending_input(string then)
    {
        var draft = await TypeAsync<DraftField>(
            (field, text) => field.HandleInput(text),
            "10m",
            then,
            new() { [nameof(DraftField.FieldPath)] = "timeout", [nameof(DraftField.Label)] = "Timeout" }
        );
        Assert.Equal("10m", draft.GetText("timeout"));

        draft = await TypeAsync<CrontabLine>((field, text) => field.HandleInput(text), "5 4 * * * backup", then, []);
        Assert.Equal("5 4 * * *", draft.GetText("schedule"));
    }

    private static async Task<JobDraft> TypeAsync<TField>(
        Action<TField, string> type,
        string text,
        string then,
        Dictionary<string, object?> given
    )
        where TField : IComponent, new()
    {
        var draft = new JobDraft(new JsonObject(), null);
        var components = new StubActivator(new TField());
        given["Draft"] = draft;
        await using var services = new ServiceCollection()
            .AddSingleton<IComponentActivator>(components)
            .AddSingleton<NavigationManager, NoNavigation>()
            .BuildServiceProvider();
        await using var renderer = new HtmlRenderer(services, NullLoggerFactory.Instance);
        var parameters = ParameterView.FromDictionary(given);

        await renderer.Dispatcher.InvokeAsync(async () =>
        {
            await renderer.RenderComponentAsync<TField>(parameters);
            var input = components.Input;
            type((TField)components.Field, text);

            await components.Field.SetParametersAsync(parameters);

            // The render has reset the text of MudTextField, so the field raises no ValueChanged and reports an empty
            // text.
            if (then == "save")
                draft.FlushPendingWrites();
            else if (then == "debounce")
                await input.Get<EventCallback<string>>("OnDebounceIntervalElapsed").InvokeAsync("");
            else
                await input.Get<EventCallback<FocusEventArgs>>("OnBlur").InvokeAsync(new FocusEventArgs());
        });

        return draft;
    }

    private sealed class NoNavigation : NavigationManager;

    private sealed class StubActivator(IComponent subject) : IComponentActivator
    {
        public IComponent Field => subject;

        public InputStub Input { get; } = new();

        public IComponent CreateInstance(Type componentType) =>
            componentType == typeof(MudTextField<string>) ? Input
            : componentType == subject.GetType() ? subject
            : (IComponent)Activator.CreateInstance(componentType)!;
    }

    private sealed class InputStub : IComponent
    {
        private IReadOnlyDictionary<string, object?> given = new Dictionary<string, object?>();

        public T Get<T>(string name) => (T)given[name]!;

        public void Attach(RenderHandle renderHandle) { }

        public Task SetParametersAsync(ParameterView parameters)
        {
            given = parameters.ToDictionary();
            return Task.CompletedTask;
        }
    }
}
