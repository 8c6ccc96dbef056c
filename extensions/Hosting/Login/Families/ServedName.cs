using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>
/// The name of a collection that logged-in users can open. If <c>IsFamily</c> is true, it is the shared prefix of many such names.
/// <c>Kind</c> is the collection's type as web pages name it, such as "map".
/// </summary>
internal sealed record ServedName(string Name, string Kind, bool IsFamily)
{
    /// <summary>Creates the reader for the app's check. It is null if this kind of collection cannot be checked.</summary>
    public Func<CheckOptions, IChangeReader>? CreateReader { get; init; }

    /// <summary>The description of the item class for the queries of pages. It is null for all kinds except maps.</summary>
    public Lazy<string>? Schema { get; set; }

    /// <summary>The check of the writes from devices, or null if there is none. It is set only while the app registers its services.</summary>
    public CheckRule? Rule { get; set; }

    /// <summary>Completes the collection's object before a device opens it, or null if there is nothing to complete.</summary>
    public Func<ObjectHandle, Task>? Prepare { get; init; }

    /// <summary>Lists the family's collections that a user's devices hold, or null. It is set only while the app registers its services.</summary>
    public KeepCallback? Keep { get; set; }

    /// <summary>The app's callback for a collection that devices have opened, or null. It is set only while the app registers its services.</summary>
    public Func<IServiceProvider, string, CancellationToken, Task>? WhileOpen { get; set; }

    /// <summary>True if a device may open a collection only after <see cref="WhileOpen"/> has completed.</summary>
    public bool MustBeFilled { get; set; }

    public bool IsChecked => Rule is not null;

    /// <summary>False if the check may read its own collection, which would not show it the earlier items of the same entry.</summary>
    /// <remarks>It is also false for a check that runs once for each write, because a refusal repeats the calls for the entry's other items.</remarks>
    public bool AllowsSharedEntries => Rule is not ({ Callback.MayReadCollections: true } or { Reader.IsOncePerWrite: true });

    /// <summary>True for a list whose order the server creates before a device opens it.</summary>
    public bool NeedsOrder => Kind == "list" && IsChecked;

    /// <summary>The data type of the collection's object, unless that is a space.</summary>
    public string TypeId => Kind switch
    {
        "log" => LogType.Id,
        "text" => TextType.Id,
        _ => RecordType.Id,
    };

    public bool Covers(string name) => IsFamily ? name.Length > Name.Length + 1 && name.StartsWith($"{Name}/", StringComparison.Ordinal) : name == Name;

    public Literal.Map Create(string seed, PublicKey server) => Kind switch
    {
        "log" => LogPayloads.Create(seed),
        "text" => TextPayloads.Create(seed),
        ServedSpace.Kind => ServedSpace.Create(seed, server),
        _ => RecordPayloads.Create(seed),
    };

    /// <summary>Completes the collection's object. Call it before a device gets access.</summary>
    public async Task PrepareAsync(IServerObjects objects, ContentHash id)
    {
        var prepare = NeedsOrder ? CreateOrderAsync : Prepare;
        if (prepare is not null) await prepare(await objects.OpenAsync(id).ConfigureAwait(false)).ConfigureAwait(false);
    }

    /// <summary>Gives an object that replaces another one a list's order, or a space's members.</summary>
    public Task CompleteAsync(ObjectHandle replacement) => Kind == "list" ? CreateOrderAsync(replacement) : Prepare?.Invoke(replacement) ?? Task.CompletedTask;

    // If two devices each created a list's order, one would replace the other, and the check would see a move of every item.
    // The entry has a fixed predecessor and nonce, so that two instances, or a restored server, create the same order.
    private static async Task CreateOrderAsync(ObjectHandle list)
    {
        if (await list.AskAsync<bool>(new ListMessages.HasOrder()).ConfigureAwait(false)) return;
        await list.ApplyAsync(new ObjectMessages.At(Position.Of(list.Id), new ObjectMessages.Marked("", new ListMessages.Begin()))).ConfigureAwait(false);
    }
}
