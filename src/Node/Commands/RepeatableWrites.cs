using System.Globalization;
using System.Security.Cryptography;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Set;

namespace Hhs.Node.Commands;

/// <summary>
/// The writes of an import that can be resumed after an interruption. Writes that an earlier run has stored are found in the log, and skipped.
/// </summary>
/// <remarks>
/// Each operation's nonce begins with two hashes: one of the import (its name, author, command and object), and one of the written content.
/// So the user may correct the input between runs, and a write that was stored but never acknowledged is found too.
/// </remarks>
internal sealed class RepeatableWrites
{
    private static readonly Option<string?> Given = new("--import")
    {
        Description = "Any name for this import. A later run with the same name skips what is stored already", HelpName = "NAME",
    };

    // Carries a newly generated import name, so the log need not be searched.
    // The calling process generates the name, so that it can still print the name if the running node fails.
    private static readonly Option<string?> Fresh = new("--new-import") { Hidden = true };

    private readonly ObjectHandle _handle;
    private readonly bool _isFound;
    private readonly string _name, _mark;
    private readonly Dictionary<string, Queue<ContentHash>> _stored = new(StringComparer.Ordinal);
    private int _made;

    private RepeatableWrites(ObjectHandle handle, string name, string mark, bool isFound) => (_handle, _name, _mark, _isFound) = (handle, name, mark, isFound);

    public static void AddTo(Command command)
    {
        command.Options.Add(Given);
        command.Options.Add(Fresh);
    }

    /// <summary>Begins an import. If <c>--import</c> was given, first searches the object's log for the writes that are already stored.</summary>
    public static async Task<RepeatableWrites> OpenAsync(ParseResult parsed, StoredObjects store, ObjectHandle handle, CancellationToken cancel)
    {
        string? given = parsed.GetValue(Given);
        // A set of the TypeScript version cannot store a nonce. Repeating an import is harmless there, because an element that is added twice appears once.
        bool isFound = ObjectNames.CreatePayload(store.Journal, handle.Root).Text("type") != SetType.Id;
        if (given is not null && !isFound)
            throw CommandException.BadInput("a set made with --for-originals cannot store the name of an import: leave --import out");
        string name = given ?? parsed.GetValue(Fresh) ?? NewName();
        string mark = Short(new Literal.Array(handle.Id.ToString(), store.PublicKey.KeyId.ToString(), parsed.CommandResult.Command.Name, name));
        var writes = new RepeatableWrites(handle, name, mark, isFound);
        if (given is not null) await writes.FindAsync(handle.Id == handle.Root ? handle : await store.OpenAsync(handle.Root), cancel);
        return writes;
    }

    // Searches the root object's log, because the nonce is in the root's entry even if that entry writes to a nested object.
    private async Task FindAsync(ObjectHandle root, CancellationToken cancel)
    {
        await foreach (var page in root.LogAsync(cancel).Chunk(PageEntries).WithCancellation(cancel))
        {
            ContentHash[] entries = [.. page.Select(entry => entry.Hash)];
            var operations = await root.AskAsync<IReadOnlyList<Literal?>>(new MemberMessages.GetOperations(entries), null, cancel);
            foreach (var (i, said) in operations.Index()) Find(entries[i], said);
        }
    }

    /// <summary>Adds a generated import name to the arguments, unless they already have <c>--import</c>.</summary>
    public static string[] Named(ParseResult parsed, string[] arguments) =>
        parsed.GetValue(Given) is null ? PreparedCommand.With(arguments, $"{Fresh.Name}={NewName()}") : arguments;

    /// <summary>
    /// Returns a sentence on how to resume the import, to append to an error message. It is empty if the arguments have no generated import name.
    /// </summary>
    public static string HowToGoOn(string[] arguments) =>
        Array.Find(arguments, a => a.StartsWith($"{Fresh.Name}=", StringComparison.Ordinal)) is { } fresh ? HowToGoOn(fresh[(Fresh.Name.Length + 1)..]) : "";

    /// <summary>Returns a sentence on how to resume this import, or an empty text if the object's type cannot store the import's name.</summary>
    public string HowToGoOn() => _isFound ? HowToGoOn(_name) : "";

    /// <summary>Applies an operation unless an earlier run has already stored it, and returns the entry's hash in both cases.</summary>
    /// <param name="what">The content as the input has it, which identifies the write.</param>
    /// <param name="command">The operation.</param>
    public Task<ContentHash> WriteAsync(Literal what, IObjectCommand command) => WriteAsync(what, _ => command);

    /// <summary>
    /// Like the other overload, but builds the operation only if it must be written.
    /// Building a removal can fail if an earlier run has already removed the element.
    /// </summary>
    public Task<ContentHash> WriteAsync(Literal what, Func<Literal, IObjectCommand> operation)
    {
        string content = Short(what);
        return _stored.TryGetValue(content, out var entries) && entries.TryDequeue(out var entry)
            ? Task.FromResult(entry)
            : _handle.ApplyAsync(operation(what), new Byline(Mark: NextMark()) { Prefix = _mark + content });
    }

    // Use a counter, because it takes less space in the store than random bytes.
    private string NextMark() => (_made++ % 100_000_000).ToString("D8", CultureInfo.InvariantCulture);

    private void Find(ContentHash entry, Literal? said)
    {
        if ((said as Literal.Map)?.Text(GuardedObject.Nonce) is not { Length: > 2 * MarkLength } nonce) return;
        if (!nonce.StartsWith(_mark, StringComparison.Ordinal)) return;
        string content = nonce[MarkLength..(2 * MarkLength)];
        if (!_stored.TryGetValue(content, out var entries)) _stored.Add(content, entries = []);
        entries.Enqueue(entry);
    }

    private static string HowToGoOn(string name) =>
        $". To resume without duplicates, repeat the command with --import {(name.All(char.IsAsciiLetterOrDigit) ? name : $"\"{name}\"")}";

    private static string NewName() => RandomNumberGenerator.GetString("abcdefghjkmnpqrstuvwxyz23456789", NewNameLength);

    private static string Short(Literal what) => CanonicalJson.Hash(what).ToString()[..MarkLength];

    private const int MarkLength = 12;   // 12 characters of Base64 are 72 bits.
    private const int NewNameLength = 10;
    private const int PageEntries = 1_000;
}
