using System.Globalization;
using System.Security.Cryptography;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Set;

namespace Hhs.Node.Commands;

/// <summary>Writes that can be repeated after an interruption: stored ones are found in the log by the import's name, and skipped.</summary>
/// <remarks>
/// Before its stamp, each operation's nonce says which import it is of, by whom and to which object, and what was written. So the input may have
/// been mended meanwhile, and what was stored without being acknowledged is found, too.
/// </remarks>
internal sealed class RepeatableWrites
{
    private static readonly Option<string?> Given = new("--import")
    {
        Description = "Any name for this import. A later run with the same name skips what is stored already", HelpName = "NAME",
    };

    // A name that nobody has used: there is nothing to look for. Whoever asks a running node knows it, should that node be lost.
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

    /// <summary>Reads from the object's log what is stored of the import already.</summary>
    public static async Task<RepeatableWrites> OpenAsync(ParseResult parsed, StoredObjects store, ObjectHandle handle, CancellationToken cancel)
    {
        string? given = parsed.GetValue(Given);
        // The original's sets have no room for a nonce. What is added again there is still there once.
        bool isFound = ObjectNames.CreatePayload(store.Journal, handle.Root).Text("type") != SetType.Id;
        if (given is not null && !isFound)
            throw CommandException.BadInput("a set made with --for-originals cannot store the name of an import: leave --import out");
        string name = given ?? parsed.GetValue(Fresh) ?? NewName();
        string mark = Short(new Literal.Array(handle.Id.ToString(), store.PublicKey.KeyId.ToString(), parsed.CommandResult.Command.Name, name));
        var writes = new RepeatableWrites(handle, name, mark, isFound);
        if (given is not null) await writes.FindAsync(handle.Id == handle.Root ? handle : await store.OpenAsync(handle.Root), cancel);
        return writes;
    }

    // The nonce is in the root's entry, also where that writes to a nested object.
    private async Task FindAsync(ObjectHandle root, CancellationToken cancel)
    {
        await foreach (var page in root.LogAsync(cancel).Chunk(PageEntries).WithCancellation(cancel))
        {
            ContentHash[] entries = [.. page.Select(entry => entry.Hash)];
            var operations = await root.AskAsync<IReadOnlyList<Literal?>>(new MemberMessages.GetOperations(entries), null, cancel);
            foreach (var (i, said) in operations.Index()) Find(entries[i], said);
        }
    }

    /// <summary>Gives what comes from standard input a name, where the arguments have none for it.</summary>
    public static string[] Named(ParseResult parsed, string[] arguments) =>
        parsed.GetValue(Given) is null ? PreparedCommand.With(arguments, $"{Fresh.Name}={NewName()}") : arguments;

    /// <summary>How to go on with what was stopped, as a sentence to put behind the reason; nothing where no import has begun.</summary>
    public static string HowToGoOn(string[] arguments) =>
        Array.Find(arguments, a => a.StartsWith($"{Fresh.Name}=", StringComparison.Ordinal)) is { } fresh ? HowToGoOn(fresh[(Fresh.Name.Length + 1)..]) : "";

    /// <summary>How to go on with it.</summary>
    public string HowToGoOn() => _isFound ? HowToGoOn(_name) : "";

    /// <summary>Writes, or finds what an earlier run has written; answers the entry.</summary>
    /// <param name="what">What is written, as the input has it.</param>
    /// <param name="command">The operation.</param>
    public Task<ContentHash> WriteAsync(Literal what, IObjectCommand command) => WriteAsync(what, _ => command);

    /// <summary>The same, where only who writes has to know how: what was removed cannot be removed again.</summary>
    public Task<ContentHash> WriteAsync(Literal what, Func<Literal, IObjectCommand> operation)
    {
        string content = Short(what);
        return _stored.TryGetValue(content, out var entries) && entries.TryDequeue(out var entry)
            ? Task.FromResult(entry)
            : _handle.ApplyAsync(operation(what), new Byline(Mark: NextMark()) { Prefix = _mark + content });
    }

    // A count takes less room in the store than random bytes do.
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

    private const int MarkLength = 12;   // 72 bits
    private const int NewNameLength = 10;
    private const int PageEntries = 1_000;
}
