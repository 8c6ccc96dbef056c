using Hhs.Actors.Journal;
using Hhs.Peer;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.JSInterop;

namespace Hhs.BlazorLab;

/// <summary>The calls of the tests for the store and the tabs.</summary>
public static class TabCalls
{
    private static readonly Dictionary<string, ServiceProvider> Others = [];
    private static readonly List<bool> Pauses = [];

    /// <summary>Adds items one after the other, and reports each acknowledged one to <c>onAdded.report</c>.</summary>
    /// <remarks>Each item gets a new key, so a write that is repeated by mistake shows as a second item.</remarks>
    [JSInvokable]
    public static async Task AddMany(string name, string prefix, int count, IJSObjectReference? onAdded)
    {
        for (int i = 0; i < count; i++)
        {
            await Lab.Map(name).AddAsync(new($"{prefix}{i}"));
            if (onAdded is not null) await onAdded.InvokeVoidAsync("report", i + 1);
        }
    }

    [JSInvokable]
    public static void WatchPauses() => Lab.Peer.PausedChanged += (_, _) => Pauses.Add(Lab.Peer.IsPaused);

    /// <summary>Returns the state, and the state at the last event, such as "True True".</summary>
    [JSInvokable]
    public static string Paused() => $"{Lab.Peer.IsPaused} {Pauses.LastOrDefault()}";

    /// <summary>Adds an item with the peer of a label, which is created at its first use. Returns the items, or the fault of its store.</summary>
    [JSInvokable]
    public static async Task<string> AddWithOther(string label, string folder, string text)
    {
        if (!Others.TryGetValue(label, out var services))
            Others[label] = services = new ServiceCollection().AddHhsPeer(_ => new() { Folder = folder }).BuildServiceProvider();
        try
        {
            var peer = services.GetRequiredService<HhsPeer>();
            await peer.OpenAsync();
            var map = peer.Map("notes", LabJson.Default.Todo);
            await map.AddAsync(new(text));
            return string.Join(',', (await map.ToDictionaryAsync()).Values.Select(todo => todo.Text).Order(StringComparer.Ordinal));
        }
        catch (JournalException failure)
        {
            return $"{failure.Fault}: {failure.Message}";
        }
    }

    [JSInvokable]
    public static async Task DisposeOther(string label)
    {
        if (Others.Remove(label, out var services)) await services.DisposeAsync();
    }
}
