using System.Globalization;
using System.Security.Cryptography;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Set;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// Performs the writes of an import so that it can be resumed after an interruption.
/// Writes that an earlier run has stored are found in the object's log, and skipped.
/// </summary>
/// <remarks>
/// Each operation's nonce begins with two hashes. The first identifies the import, by its name, author, command and object.
/// The second identifies the written content. Writes are matched by content and not by position, so the user may correct the input between
/// runs. The log also reveals a write that was stored but never acknowledged.
/// </remarks>
internal sealed class ResumableWrites
{
    private static readonly Option<string?> ImportOption = new("--import")
    {
        Description = "Any name for this import. A later run with the same name skips what is stored already", HelpName = "NAME",
    };

    // A hidden option that passes the generated name of a new import to the node.
    // The calling process generates that name, so that it can tell the user how to resume even if the node dies.
    // A new import has no earlier writes, so this option does not search the log as --import does.
    private static readonly Option<string?> NewImportOption = new("--new-import") { Hidden = true };

    private readonly ObjectHandle _handle;
    private readonly bool _isResumable;
    private readonly string _name, _importHash;
    private readonly Dictionary<string, Queue<ContentHash>> _stored = new(StringComparer.Ordinal);
    private int _writeCount;

    private ResumableWrites(ObjectHandle handle, string name, string importHash, bool isResumable) =>
        (_handle, _name, _importHash, _isResumable) = (handle, name, importHash, isResumable);

    public static void AddTo(Command command)
    {
        command.Options.Add(ImportOption);
        command.Options.Add(NewImportOption);
    }

    /// <summary>Begins an import. If <c>--import</c> was given, first searches the object's log for the writes that are already stored.</summary>
    public static async Task<ResumableWrites> OpenAsync(ParseResult parsed, StoredObjects store, ObjectHandle handle, CancellationToken cancel)
    {
        string? importName = parsed.GetValue(ImportOption);
        // Resuming relies on a nonce in each operation, and hhs/set_v1 (the TypeScript implementation's set) has none.
        // Repeating an import into such a set is harmless, because an element that is added twice appears once.
        bool isResumable = ObjectNames.ReadCreatePayload(store.Journal, handle.Root).Text("type") != SetType.Id;
        if (importName is not null && !isResumable)
            throw CommandException.BadInput("a set made with --for-originals cannot store the name of an import: leave --import out");
        string name = importName ?? parsed.GetValue(NewImportOption) ?? NewName();
        string importHash = ShortHash(new Literal.Array(handle.Id.ToString(), store.PublicKey.KeyId.ToString(), parsed.CommandResult.Command.Name, name));
        var writes = new ResumableWrites(handle, name, importHash, isResumable);
        if (importName is not null) await writes.LoadStoredAsync(handle.Id == handle.Root ? handle : await store.OpenAsync(handle.Root), cancel);
        return writes;
    }

    // Collects the writes that earlier runs of this import have stored, by their nonces.
    // It searches the log of the top-level object, because writes to a nested object are entries of that log too.
    private async Task LoadStoredAsync(ObjectHandle root, CancellationToken cancel)
    {
        await foreach (var page in root.LogAsync(cancel).Chunk(PageSize).WithCancellation(cancel))
        {
            ContentHash[] entries = [.. page.Select(entry => entry.Hash)];
            var operations = await root.AskAsync<IReadOnlyList<Literal?>>(new MemberMessages.GetOperations(entries), null, cancel);
            foreach (var (i, operation) in operations.Index()) AddIfOfImport(entries[i], operation);
        }
    }

    /// <summary>Adds a generated import name to the arguments, unless they already have <c>--import</c>.</summary>
    public static string[] WithImportName(ParseResult parsed, string[] arguments) =>
        parsed.GetValue(ImportOption) is null ? PreparedCommand.WithOptions(arguments, $"{NewImportOption.Name}={NewName()}") : arguments;

    /// <summary>
    /// Returns a sentence on how to resume the import, to append to an error message. It is empty if the arguments have no generated import name.
    /// </summary>
    public static string ResumeHint(string[] arguments) =>
        Array.Find(arguments, a => a.StartsWith($"{NewImportOption.Name}=", StringComparison.Ordinal)) is { } argument
            ? ResumeHint(argument[(NewImportOption.Name.Length + 1)..])
            : "";

    /// <summary>Returns a sentence on how to resume this import, or an empty text if the object's type cannot store the import's name.</summary>
    public string ResumeHint() => _isResumable ? ResumeHint(_name) : "";

    /// <summary>Applies an operation unless an earlier run has already stored it, and returns the entry's hash in both cases.</summary>
    /// <param name="value">The value from the user's input. A later run recognizes the write by this value.</param>
    /// <param name="command">The operation.</param>
    public Task<ContentHash> WriteAsync(Literal value, IObjectCommand command) => WriteAsync(value, _ => command);

    /// <summary>
    /// Applies an operation unless an earlier run has already stored it, and returns the entry's hash.
    /// <paramref name="operation"/> is called only if the write is needed, because building a removal can fail if an earlier run has
    /// already removed the element.
    /// </summary>
    public Task<ContentHash> WriteAsync(Literal value, Func<Literal, IObjectCommand> operation)
    {
        string content = ShortHash(value);
        return _stored.TryGetValue(content, out var entries) && entries.TryDequeue(out var entry)
            ? Task.FromResult(entry)
            : _handle.ApplyAsync(operation(value), new Byline(Mark: NextMark()) { Prefix = _importHash + content });
    }

    // Returns the next mark, which is the part of a nonce that keeps equal writes apart. Marks are normally random.
    // This one is a counter, which takes less space in the store.
    private string NextMark() => (_writeCount++ % 100_000_000).ToString("D8", CultureInfo.InvariantCulture);

    private void AddIfOfImport(ContentHash entry, Literal? operation)
    {
        if ((operation as Literal.Map)?.Text(GuardedObject.Nonce) is not { Length: > 2 * HashLength } nonce) return;
        if (!nonce.StartsWith(_importHash, StringComparison.Ordinal)) return;
        string content = nonce[HashLength..(2 * HashLength)];
        if (!_stored.TryGetValue(content, out var entries)) _stored.Add(content, entries = []);
        entries.Enqueue(entry);
    }

    private static string ResumeHint(string name) =>
        $". To resume without duplicates, repeat the command with --import {(name.All(char.IsAsciiLetterOrDigit) ? name : $"\"{name}\"")}";

    private static string NewName() => RandomNumberGenerator.GetString("abcdefghjkmnpqrstuvwxyz23456789", NewNameLength);

    private static string ShortHash(Literal value) => CanonicalJson.Hash(value).ToString()[..HashLength];

    private const int HashLength = 12;   // 12 characters of Base64 are 72 bits.
    private const int NewNameLength = 10;
    private const int PageSize = 1_000;
}
