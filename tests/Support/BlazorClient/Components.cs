using Hhs.Actors.Collections;
using Hhs.Peer;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Rendering;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.BlazorClient;

public sealed record Note(string Text);

public static class ClientServices
{
    /// <summary>The registration that an app may share between its client and its server.</summary>
    public static void Add(IServiceCollection services) => services
        .AddHhsPeer(_ => new() { Folder = "notes" })
        .AddScoped(provider => provider.GetRequiredService<HhsPeer>().Map<Note>("notes"));
}

public interface INotes
{
    string Source { get; }
}

public sealed class BrowserNotes(IReplicatedMap<Note> map) : INotes
{
    public string Source => $"{map}";
}

public sealed class WithPeer : ComponentBase
{
    [Inject] public HhsPeer Peer { get; set; } = null!;
}

public class WithMap : ComponentBase
{
    [Inject] private IReplicatedMap<Note> Notes { get; set; } = null!;

    protected override void BuildRenderTree(RenderTreeBuilder builder) => builder.AddContent(0, Notes);
}

public sealed class WithMapOfBase : WithMap;

public sealed class WithService(INotes notes) : ComponentBase
{
    protected override void BuildRenderTree(RenderTreeBuilder builder) => builder.AddContent(0, notes.Source);
}
