using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Relay;

namespace Hhs.Protocols.Tests.Relay;

public sealed class RelayAttachmentsTests
{
    private const int Piece = 65_552;
    private static readonly KeyId Ann = new(Id(-1));
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;

    [Theory]
    [InlineData(false, 818, null)]
    [InlineData(false, 820, RelayStop.KeyBytes)]
    [InlineData(true, 1024, null)]
    public void By_default_a_relay_declines_a_file_over_819_MiB_after_its_first_entry_unless_its_key_is_allowed(bool isAllowed, int mebibytes, RelayStop? stop)
    {
        var book = new RelayBook(isAllowed ? new HashSet<KeyId> { Ann } : null, new());
        Assert.Equal(stop, Begin(book, 0, mebibytes * 16));
        if (stop is null) Assert.Null(book.Grew(Id(0), mebibytes * 16L * 87_800, Now));
    }

    [Fact]
    public void An_explicit_relay_byte_quota_per_key_also_applies_to_allowed_keys() =>
        Assert.Equal(RelayStop.KeyBytes, Begin(new(new HashSet<KeyId> { Ann }, new() { BytesPerKeyMax = 1L << 30 }), 0, 16_384));

    [Fact]
    public void On_a_relay_small_attachments_count_as_one_piece_use_no_object_quota_and_leave_a_fifth_of_the_storage_free()
    {
        var book = new RelayBook(null, new() { BytesMax = 10 * Piece, ObjectsMax = 2, ObjectsPerKeyMax = 2 });
        for (int i = 0; i < 8; i++) Assert.Null(Begin(book, i, pieces: 1));
        Assert.Equal(8 * Piece, book.Bytes);
        Assert.Equal(RelayStop.AllBytes, Begin(book, 8, pieces: 1));
        book.Forget(Id(8));
        Assert.IsType<RelayVerdict.Accepted>(book.Ask(Id(9), Ann, Now));
        Assert.Null(book.Grew(Id(9), 2 * Piece, Now));
    }

    [Fact]
    public void A_relay_reserves_no_space_so_the_later_of_two_attachments_stops_when_both_do_not_fit()
    {
        var book = new RelayBook(null, new() { BytesMax = 100 * Piece });
        Assert.Null(Begin(book, 0, pieces: 60));
        Assert.Null(Begin(book, 1, pieces: 60));
        Assert.Null(book.Grew(Id(0), 60 * 87_800, Now));
        Assert.Equal(RelayStop.AllBytes, book.Grew(Id(1), 2 * 87_800, Now));
    }

    [Theory]
    [InlineData(0, 40), InlineData(60, 20)]
    public void A_removed_members_small_files_take_half_of_the_room_that_others_leave_and_do_not_stop_her_objects(int usedByOthers, int share)
    {
        var book = new RelayBook(new HashSet<KeyId> { Ann }, new() { BytesMax = 100 * Piece }) { IsRemoved = key => key == Ann };
        book.Restore(new(Id(100), new(Id(-2)), Now) { Bytes = usedByOthers * Piece });
        for (int i = 0; i < share; i++) Assert.Null(Begin(book, i, pieces: 1));
        Assert.Equal(RelayStop.KeyBytes, Begin(book, share, pieces: 1));
        Assert.IsType<RelayVerdict.Accepted>(book.Ask(Id(101), Ann, Now));
        Assert.Null(book.Grew(Id(101), Piece, Now));
    }

    [Fact]
    public void The_pieces_of_a_declined_file_take_no_room_from_the_files_of_other_keys_unless_it_is_kept()
    {
        var book = new RelayBook(null, new() { BytesMax = 100 * Piece });
        book.Restore(new(Id(100), new(Id(-2)), Now) { Pieces = 90 });
        Assert.Equal(RelayStop.AllBytes, book.Grew(Id(100), 15 * 87_800, Now));

        Assert.Null(Begin(book, 0, pieces: 75));
        book.Resume(Id(100));
        Assert.Equal(RelayStop.AllBytes, Begin(book, 1, pieces: 75));
    }

    private static RelayStop? Begin(RelayBook book, int number, int pieces)
    {
        Assert.IsType<RelayVerdict.Accepted>(book.Ask(Id(number), Ann, Now));
        book.MarkAsAttachment(Id(number), pieces);
        return book.Grew(Id(number), 400 + (43 * pieces), Now);
    }

    private static ContentHash Id(int number) => ContentHash.Of([(byte)number]);
}
