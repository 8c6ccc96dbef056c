using System.Text.Json;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Attachments.Storage;

/// <summary>The spellings and places in which an id keeps its file, and those in which it is over.</summary>
public sealed class ReferencePlaceTests : IDisposable
{
    private readonly KeeperBench _bench = new();

    public ReferencePlaceTests() => _bench.Start(isKept: false);

    public void Dispose() => Assert.Empty(_bench.Failures);

    [Theory]
    [InlineData("open"), InlineData("private"), InlineData("nested")]
    public void An_attachment_id_typed_into_a_text_keeps_its_file_until_a_character_of_the_id_is_deleted(string kind)
    {
        var (photo, create) = (Add(), TextPayloads.Create("notes"));
        var text = new TextHandle(kind == "nested" ? _bench.Run(new RecordHandle(_bench.NewMap()).AddNestedAsync("notes", create))
            : _bench.Run(_bench.Peer.CreateAsync(create, isPrivate: kind == "private")));
        string id = photo.Id.ToString();
        foreach (char sign in id.Reverse()) _bench.Run(text.InsertAsync(0, sign.ToString()));
        Assert.Equal(0, Free());
        string letters = id.Split('+', '/', '=').MaxBy(part => part.Length)!;
        _bench.Run(text.DeleteAsync(id.IndexOf(letters, StringComparison.Ordinal) + (letters.Length / 2), 1));
        Assert.Equal(1, Free());
    }

    [Fact]
    public void An_attachment_is_kept_if_two_transactions_together_type_its_id_into_a_text()
    {
        var (id, space) = (Add().Id.ToString(), NewSpace(_bench.Peer));
        var text = _bench.Run(space.AddTextAsync("notes"));
        foreach (string half in (string[])[id[20..], id[..20]]) _bench.Run(space.TransactAsync(tx => tx.Insert(text, 0, half)));
        Assert.Equal(0, Free());
    }

    [Theory]
    [InlineData("json"), InlineData("json in json"), InlineData("url"), InlineData("html"), InlineData("base64url")]
    public void An_attachment_id_in_JSON_URL_HTML_or_Base64url_encoding_keeps_its_file(string spelling)
    {
        var (photo, map) = (Add(), _bench.NewMap());
        while (!photo.Id.ToString().Contains('+', StringComparison.Ordinal)) photo = Add();
        string id = photo.Id.ToString();
        _bench.Put(map, "page", Literal.Map.Of(("Body", spelling switch
        {
            "json" => JsonSerializer.Serialize(new { id }),
            "json in json" => JsonSerializer.Serialize(JsonSerializer.Serialize(photo)),
            "url" => $"![fern](/photos/{Uri.EscapeDataString(id)})",
            "html" => System.Text.Encodings.Web.HtmlEncoder.Default.Encode(id),
            _ => System.Buffers.Text.Base64Url.EncodeToString(photo.Id.ToBytes()),
        })));
        Free();
        Assert.True(_bench.Has(photo));
    }

    [Fact]
    public void An_attachment_id_in_a_map_key_or_updated_property_keeps_its_file_until_the_item_is_removed()
    {
        var (key, value, map) = (Add().Id.ToString(), Add().Id.ToString(), _bench.NewMap());
        _bench.Put(map, key, Literal.Map.Of(("Photo", "none")));
        _bench.Put(map, key, Literal.Map.Of(("Photo", value)));
        Assert.Equal(0, Free());
        _bench.Write(map, new MapMessages.Remove(key));
        Assert.Equal(2, Free());
    }

    [Fact]
    public void References_in_entries_of_a_nested_custom_type_keep_their_files_but_a_replaced_record_field_does_not()
    {
        var (inSpace, inRecord, replaced) = (Add(), Add(), Add());
        var app = new LoopPeer(_bench.Journal, _ => throw new NotSupportedException(), types: TypeRegistry.BuiltIn.With(new NotesType()),
            environment: new(_bench.Clock, SystemRandom.Instance, IsStepped: true) { IsOffline = true, IsSerial = true });
        var (space, record) = (NewSpace(app), new RecordHandle(_bench.Run(app.CreateAsync(RecordPayloads.Create("record")))));
        var member = _bench.Run(space.AddMemberAsync("notes", NotesType.Create));
        _bench.Run(space.TransactAsync(tx => tx.Do(member, NotesType.Note(inSpace))));
        _bench.Run(_bench.Run(record.AddNestedAsync("notes", NotesType.Create)).ApplyAsync(new PatchMessages.Planned(NotesType.Note(inRecord))));
        _bench.Run(record.SetAsync("photo", replaced.ToLiteral()));
        _bench.Run(record.SetAsync("photo", "none"));
        _bench.Run(app.Attachments.FreeAsync());
        Assert.Equal([true, true, false], new[] { inSpace, inRecord, replaced }.Select(_bench.Has));
    }

    [Fact]
    public void A_transaction_space_keeps_only_the_attachments_that_its_current_values_refer_to()
    {
        var (space, removed, kept, inField, initial) = (NewSpace(_bench.Peer), Add(), Add(), Add(), Add());
        var articles = _bench.Run(space.AddMapAsync<Article>("articles"));
        var (plain, logo) = (_bench.Run(space.AddRecordAsync("plain")), _bench.Run(space.AddRegisterAsync("logo", initial.ToLiteral())));
        _bench.Run(space.TransactAsync(tx => tx.Put(articles, "pen", new(removed)).Put(articles, "ink", new(kept)).Set(plain, "a/b", inField.ToLiteral())));
        Assert.Equal(4, _bench.Run(_bench.Keeper.ListAsync(space.Id)).Count);
        _bench.Run(space.TransactAsync(tx => tx.Remove(articles, "pen").Clear(logo)));
        Assert.Equal(2, _bench.Run(_bench.Keeper.ListAsync(space.Id)).Count);
        Free();
        Assert.Equal([false, true, true, false], new[] { removed, kept, inField, initial }.Select(_bench.Has));
    }

    [Fact]
    public void Removing_an_item_from_a_nested_map_frees_its_attachment()
    {
        var (photo, outer) = (Add(), _bench.NewMap());
        var map = new RecordHandle(_bench.Run(new RecordHandle(outer).AddNestedAsync("articles", RecordPayloads.Create("articles"))));
        _bench.Run(map.SetAsync(("pen/", true), ("pen/Photo", photo.ToLiteral())));
        Assert.Equal(0, Free());
        _bench.Run(map.RemoveAsync("pen/"));
        Assert.Equal(1, Free());
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_newly_added_file_can_be_freed_once_a_reference_to_it_was_stored_and_removed(bool isPrivate)
    {
        var (map, stored, held) = (_bench.NewMap(isPrivate), Add(), Add());
        _bench.Put(map, "fern", stored);
        _bench.Write(map, new MapMessages.Remove("fern"));
        _bench.Run(_bench.Keeper.FreeAsync());
        Assert.Equal((false, true), (_bench.Has(stored), _bench.Has(held)));
    }

    private Attachment Add() => _bench.Add();

    private int Free()
    {
        _bench.Pass(days: 1);   // no file is fresh any more
        return _bench.Run(_bench.Keeper.FreeAsync()).Count;
    }

    private SpaceHandle NewSpace(LoopPeer peer) =>
        new(_bench.Run(peer.CreateAsync(SpacePayloads.Create(new() { Seed = "shop", Creators = [peer.Identity.PublicKey] }))), create: null);

    private sealed record Article(Attachment Photo);

    private sealed class NotesType() : NativeType(Id, ["note"])
    {
        private const string Id = "example/notes_v1";

        public static Literal.Map Create => Literal.Map.Of(("action", "create"), ("type", Id), ("seed", "notes"));

        public static Literal.Map Note(Attachment photo) => Literal.Map.Of(("action", "note"), ("photo", photo.ToLiteral()));

        public override ReplicatedObject Open(ObjectScope scope, Literal.Map create) => new Notes(scope, create);

        private sealed class Notes(ObjectScope scope, Literal.Map create) : GuardedObject(scope, create)
        {
            public override string TypeId => NotesType.Id;

            public override ObjectDelta Delta(DagVersion start, DagVersion end) => new NotesDelta(RevisionBoundOf(start, end));

            protected override Verdict CheckOperation(Literal.Map operation, DagVersion at) => Verdict.Valid;

            protected override IEnumerable<Tag> DescribeCreate() => [];

            protected override IEnumerable<Tag> DescribeOperation(Literal.Map operation, ContentHash entry) => [];
        }

        private sealed record NotesDelta(DagVersion RevisionBound) : ObjectDelta(RevisionBound)
        {
            public override bool IsEmpty => true;
        }
    }
}
