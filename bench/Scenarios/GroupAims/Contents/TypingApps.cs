using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Model.Dag;
using Hhs.Model.Types.Text;
using Hhs.Peer;

namespace Hhs.Bench.GroupAims;

/// <summary>The apps of Ann and Bob, who type through a relay. contents-page.mjs does the same in a page.</summary>
internal sealed class TypingApps(HhsPeer annsPeer, HhsPeer bobsPeer, IGroup<House> ofAnn, IGroup<House> ofBob) : IAsyncDisposable
{
    private int _texts;

    public static async Task<TypingApps> StartAsync(string folder, string relay)
    {
        HhsPeer ann = new() { Folder = Path.Combine(folder, "ann"), Peers = [relay] }, bob = new() { Folder = Path.Combine(folder, "bob"), Peers = [relay] };
        var house = await House.OpenAsync(ann);
        return new(ann, bob, house, await bob.Groups.JoinAsync<House>("house", await house.InviteAsync(MemberRight.Write)));
    }

    /// <summary>Returns the work in which Bob types, and Ann's editor shows each letter before the next.</summary>
    public async Task<Func<Task>> TypeAsync(bool isPrivate, int length, int letters)
    {
        var (ann, bob) = await OpenAsync(isPrivate, length);
        return () => TypeAsync(bob, letters, ann);
    }

    /// <summary>Lets Bob type while Ann edits offline. Returns the work in which she comes back, until her editor shows his letters.</summary>
    public async Task<Func<Task>> ReturnAsync(int edits, int letters)
    {
        var (ann, bob) = await OpenAsync(isPrivate: false, length: 1000);
        annsPeer.Opened.SetOnline(false);

        // Every third edit corrects something, and every twentieth is at another place.
        for (int edit = 0, at = 0; edit < edits; edit++, at += Words.Length)
        {
            if (edit % 20 == 0) at = Random.Shared.Next(2, ann.Length);
            int removed = edit % 3 == 2 ? 2 : 0;
            await ann.EditAsync(new TextSplice(at -= removed, removed, Words));
        }
        int length = ann.Length + letters;
        await TypeAsync(bob, letters, watcher: null);
        await House.WhenSealedAsync(ofBob);
        return () =>
        {
            annsPeer.Opened.SetOnline(true);
            return ann.ShowAsync(length);
        };
    }

    /// <summary>Opens a new text of a given length on both devices.</summary>
    public async Task<(Editor Ann, Editor Bob)> OpenAsync(bool isPrivate, int length)
    {
        string key = $"text {_texts++}";
        if (!isPrivate) await ofAnn.Map(house => house.Agenda).PutAsync(key, new(""));
        var ann = isPrivate ? await annsPeer.TextAsync(key, isPrivate) : await ofAnn.TextAsync(house => house.Agenda, key, topic => topic.Notes);
        if (length > 0) await ann.InsertAsync(0, new('a', length));
        await House.WhenSealedAsync(ofAnn);
        var bob = isPrivate
            ? new(await bobsPeer.JoinAsync(await ann.Object.InviteAsync(MemberRight.Write)))
            : await ofBob.TextAsync(house => house.Agenda, key, topic => topic.Notes);
        (Editor Ann, Editor Bob) editors = (new(ann), new(bob));
        await Task.WhenAll(editors.Ann.ShowAsync(length), editors.Bob.ShowAsync(length));
        return editors;
    }

    /// <summary>Waits until Ann's writes are final, and Bob has them.</summary>
    public async Task SettleAsync()
    {
        await House.WhenSealedAsync(ofAnn);

        // His write is sealed after hers.
        await ofBob.Map(house => house.Agenda).AddAsync(new Topic(""));
        await House.WhenSealedAsync(ofBob);
    }

    public async ValueTask DisposeAsync()
    {
        await annsPeer.DisposeAsync();
        await bobsPeer.DisposeAsync();
    }

    private static async Task TypeAsync(Editor typist, int letters, Editor? watcher)
    {
        for (int i = 0, at = typist.Length / 2; i < letters; i++)
        {
            await typist.EditAsync(new TextSplice(at + i, 0, "b"));
            if (watcher is not null) await watcher.ShowAsync(typist.Length);
        }
    }

    private const string Words = "some words ";

    /// <summary>An editor that knows only its version and its length.</summary>
    internal sealed class Editor(TextHandle text)
    {
        private Position _version = Position.Empty;

        public TextHandle Text => text;

        public int Length { get; private set; }

        public async Task EditAsync(params TextSplice[] typed)
        {
            var edit = await text.EditAsync(_version, typed);
            (_version, Length) = (edit.Version, Length + typed.Concat(edit.Splices).Sum(splice => splice.Inserted.Length - splice.Removed));
        }

        /// <summary>Follows the changes until the text has a length.</summary>
        public async Task ShowAsync(int length)
        {
            if (Length == length) return;
            await foreach (var change in text.ChangesAsync(_version))
            {
                (_version, Length) = (change.Version!, Length + change.Splices.Sum(splice => splice.Inserted.Length - splice.Removed));
                if (Length == length) return;
            }
        }
    }
}
