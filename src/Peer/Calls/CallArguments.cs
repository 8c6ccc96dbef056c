using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>The JSON arguments of one call from a page, with typed accessors.</summary>
/// <remarks>The accessors throw <see cref="HhsException"/> if an argument is missing or invalid.</remarks>
internal sealed class CallArguments(LoopPeer peer, Literal.Map arguments)
{
    public LoopPeer Peer => peer;

    /// <summary>The warnings about options that an existing object does not follow, for the page's console.</summary>
    public List<string> Warnings => field ??= [];

    /// <summary>Returns a handle for the object that the argument <c>id</c> names, or for the nested object at <c>path</c>.</summary>
    /// <remarks>
    /// If the argument <c>private</c> is true, the handle refuses an object that is not encrypted.
    /// If the argument <c>groupMap</c> is given, the handle shows only that map of a group. <c>groupText</c> names one text as <c>MAP/FIELD/KEY</c>.
    /// </remarks>
    public async Task<ObjectHandle> GetObjectAsync()
    {
        // Following a closed collection would make the peer search for it without end.
        if (Flag("isOfServer") && await peer.Loop.GetAsync(() => LoginCalls.IsClosed(peer, Id("id"))).ConfigureAwait(false))
            throw new HhsException(RemovedData.Closed);
        peer.Names.WarnIfReplaced(Id("id"));
        var handle = await peer.FollowAsync(Id("id")).ConfigureAwait(false);
        if (Flag("private")) handle = handle.RequirePrivate();
        if (Has("path")) foreach (string child in Texts("path")) handle = await handle.NestedAsync(ParseId(child)).ConfigureAwait(false);
        if (TextOrNull("groupText")?.Split('/', 3) is [var owner, var field, var key]) return handle.Through(new GroupTextMessages.View(owner, key, field));
        if (TextOrNull("groupMap") is { } map) handle = handle.Through(new GroupMapMessages.View(map));
        return Has("submission") ? handle.For(Submission) : handle;
    }

    /// <summary>The idempotency key in the argument <c>submission</c>.</summary>
    public Submission Submission =>
        Texts("submission") is [var id, var attempt] ? new(id, attempt) : throw InvalidArgument("submission", "is to be an id and an attempt");

    /// <summary>Returns the name that pages use for a data type, or the id of the type if it has no name.</summary>
    /// <remarks>The result is empty for a private object that this device cannot read, because only members know its type.</remarks>
    public string TypeNameOf(string typeId) => typeId switch
    {
        PrivateType.Id => "",
        GroupSpace.Id => "group",
        _ => peer.Types.Describe(typeId)?.Name ?? typeId,
    };

    /// <summary>Returns the id, type and name of an object, which a page needs for further calls.</summary>
    public Literal Describe(ObjectHandle handle, string? name = null) =>
        Literal.Map.Of(("id", CallResults.Of(handle.Id)), ("type", TypeNameOf(handle.TypeId)), ("name", CallResults.OrNull(name)));

    /// <summary>
    /// Returns a handle for the call's object, pinned to the version in the argument <c>at</c> if that is given.
    /// A write through a pinned handle counts as concurrent with newer changes, instead of overwriting them.
    /// </summary>
    public async Task<ObjectHandle> GetObjectAtVersionAsync()
    {
        var handle = await GetObjectAsync().ConfigureAwait(false);
        if (At is not { } version) return handle;
        return handle.View is null ? handle.At(version) : throw InvalidArgument("at", "does not apply to a map with rules, which judges the present items");
    }

    /// <summary>Applies a command at the version in the argument <c>at</c>, and returns the id of the new entry.</summary>
    public async Task<Literal> ApplyAsync(IObjectCommand command) =>
        CallResults.Of(await (await GetObjectAtVersionAsync().ConfigureAwait(false)).ApplyAsync(command).ConfigureAwait(false));

    /// <summary>Applies an operation by its name in the object's data type, such as "append", and returns the id of the new entry.</summary>
    public Task<Literal> ApplyOperationAsync(string operation, params IReadOnlyList<Literal> arguments) =>
        ApplyAsync(new ObjectMessages.Do(operation, arguments));

    /// <summary>Runs a query on the object, at the version in the argument <c>at</c>.</summary>
    public async Task<T> AskAsync<T>(IObjectQuery query) => await (await GetObjectAsync().ConfigureAwait(false)).AskAsync<T>(query, At).ConfigureAwait(false);

    /// <summary>Returns the value of the object as plain JSON, in the form that its data type defines.</summary>
    public async Task<Literal> ValueAsync() => CallResults.OrNull((await AskAsync<PlainValue>(new ObjectMessages.GetValue()).ConfigureAwait(false)).Value);

    /// <summary>The version in the argument <c>at</c>; null for the latest version.</summary>
    public Position? At => Version("at");

    public Position? Version(string name) => Has(name) ? Position.Of([.. Texts(name).Select(ParseId)]) : null;

    public Position RequiredVersion(string name) => Version(name) ?? throw InvalidArgument(name, "is missing");

    /// <summary>The names of all arguments.</summary>
    public IEnumerable<string> Names => arguments.Entries.ToArray().Select(argument => argument.Key);

    public bool Has(string name) => arguments.Has(name) && !arguments[name]!.Equals(ItemJson.Null);

    public Literal Value(string name) => arguments[name] ?? throw InvalidArgument(name, "is missing");

    public string Text(string name) => arguments.Text(name) ?? throw InvalidArgument(name, "is to be a text");

    public string? TextOrNull(string name) => Has(name) ? Text(name) : null;

    public bool Flag(string name) => arguments[name] is Literal.Boolean { Value: true };

    public int Number(string name) =>
        Value(name) is Literal.Number { Value: var number } && number == (int)number ? (int)number : throw InvalidArgument(name, "is to be a whole number");

    public int Number(string name, int defaultValue) => Has(name) ? Number(name) : defaultValue;

    public IReadOnlyList<Literal> List(string name) => Value(name) is Literal.Array list ? [.. list.Items] : throw InvalidArgument(name, "is to be an array");

    public IReadOnlyList<string> Texts(string name) =>
        [.. List(name).Select(item => item is Literal.String text ? text.Value : throw InvalidArgument(name, "is to be an array of texts"))];

    public Literal.Map Map(string name) => Value(name) as Literal.Map ?? throw InvalidArgument(name, "is to be an object");

    public ContentHash Id(string name) => ParseId(Text(name));

    public KeyId Key(string name) => ParseKey(name, Text(name));

    public IReadOnlyList<KeyId> Keys(string name) => [.. Texts(name).Select(text => ParseKey(name, text))];

    public static ContentHash ParseId(string text) => ContentHash.TryParse(text, out var id)
        ? id
        : throw new HhsException(new(RejectCode.InvalidOperation, $"'{Reject.Excerpt(text)}' is not an id, which has 44 characters of Base64"));

    private static KeyId ParseKey(string name, string text) =>
        KeyId.TryParse(text, out var key) ? key : throw InvalidArgument(name, "is not a key id, which has 44 characters of Base64");

    public static HhsException InvalidArgument(string name, string problem) => new(new(RejectCode.InvalidOperation, $"'{name}' {problem}"));
}
