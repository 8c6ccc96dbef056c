using System.Text.Json;
using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Coop;

/// <summary>Photos with a position in each place where a phone puts one. Each is twice as wide as high, and red at the top left.</summary>
[Trait("Category", "Long")]
public sealed class ClubPhotoTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_posted_photo_keeps_its_orientation_and_loses_its_position_and_an_unreadable_one_is_refused_by_name()
    {
        await using var app = new CoopApp();
        app.Deploy(ClubApp.Screens, ClubApp.Rules);
        var ann = (await app.GatherAsync(chromium, "Ann")).Single();
        await ann.OpenAsync("News");
        await ann.Page.EvaluateExpressionAsync(Photos);
        foreach (string format in (string[])["png", "avif", "heic"])
        {
            byte[] bytes = File.ReadAllBytes(Checkout.At($"tests/Browser.Tests/Coop/Club/position.{format}"));
            await ann.Page.EvaluateFunctionAsync("(format, hex) => { photos[format] = async () => [bytesOf(hex)]; }", format, Convert.ToHexString(bytes));
        }

        await PostAsync(ann, "heic");
        await ann.SeesAsync("“52.52N at home.heic” was not sent.");
        await ann.SeesAsync("No news yet.");

        (string Format, string Shown)[] cases =
        [
            ("jpeg", "photo.jpg 64x128 red"), ("avif", "photo.jpg 64x128 red"), ("png", "photo.png 128x64 red"), ("webp", "photo.jpg 128x64 red"),
            ("huge", "photo.jpg 5792x2896 red, photo.preview.jpg 1024x512 red"),
        ];
        foreach (var (format, shown) in cases)
        {
            await PostAsync(ann, format);
            await ann.SeesAsync($"Taken as {format}", within: $"Taken as {format}");
            var files = await ann.Page.EvaluateFunctionAsync<JsonElement[]>("inspect", $"Taken as {format}");
            Assert.Equal(shown, string.Join(", ", files.Select(file => file.GetProperty("shown").GetString())));
            Assert.All(files, file => Assert.False(file.GetProperty("hasPosition").GetBoolean(), format));
        }
        await ann.SeesPhotoAsync();
    }

    private static async Task PostAsync(Neighbour member, string format)
    {
        await member.TextInAsync("Announcement");
        Assert.True(await member.Page.EvaluateFunctionAsync<bool>("choose", format), $"the {format} has no position to lose");
        await member.SubmitAsync("Announce", new { text = $"Taken as {format}" });
    }

    // The JPEG's EXIF turns it by 90 degrees. After its end come a second picture and a motion photo's video.
    private const string Photos = """
        window.bytesOf = hex => Uint8Array.from(hex.replaceAll(' ', '').match(/../g), pair => parseInt(pair, 16));
        const latitude = '00000034000000010000001f000000010000000c00000001';
        const exif = bytesOf('4d4d002a00000008 0002 011200030000000100060000 882500040000000100000026 00000000'
          + `0002 00010002000000024e000000 000200050000000300000044 00000000 ${latitude}`);
        const xmp = 'http://ns.adobe.com/xap/1.0/\0<rdf:Description exif:GPSLatitude="52,31.2N"/>';
        const segment = (...parts) => [new Uint8Array([0xff, 0xe1, 0, new Blob(parts).size + 2]), ...parts];

        async function drawn(type, width = 128) {
          const canvas = new OffscreenCanvas(width, width / 2), pen = canvas.getContext('2d');
          for (const [fillStyle, left] of [['red', 0], ['blue', width / 2]]) Object.assign(pen, { fillStyle }).fillRect(left, 0, width / 2, width);
          const noise = Uint8ClampedArray.from({ length: width * 1000 }, () => 256 * Math.random());   // only a large file gets a preview
          if (width > 128) pen.putImageData(new ImageData(noise, width), 0, width / 4);
          return canvas.convertToBlob({ type });
        }

        async function jpeg(width, metadata) {
          const plain = await drawn('image/jpeg', width);
          return [plain.slice(0, 2), ...metadata, plain.slice(2)];
        }

        window.photos = {
          async jpeg() {
            const picture = await jpeg(128, [...segment('Exif\0\0', exif), ...segment(xmp)]);
            return [...picture, ...picture, '\0\0\0\x10ftypmp42\0\0\0\0xyz+52.5200+013.4050/'];
          },
          async webp() {
            const body = new Blob([(await drawn('image/webp')).slice(8), 'XMP ', new Uint32Array([xmp.length * 2]), xmp, xmp]);
            return ['RIFF', new Uint32Array([body.size]), body];
          },
          huge: () => jpeg(8000, segment(xmp)),
        };

        async function hasPosition(file) {
          const text = Array.from(new Uint8Array(await file.arrayBuffer()), byte => String.fromCharCode(byte)).join('');
          return [String.fromCharCode(...bytesOf(latitude)), 'GPSLatitude', '+52.5200'].some(trace => text.includes(trace));
        }

        window.choose = async format => {
          const chosen = new DataTransfer(), type = `image/${format === 'huge' ? 'jpeg' : format}`;
          chosen.items.add(new File(await photos[format](), `52.52N at home.${format}`, { type }));
          fieldOf('Photo').files = chosen.files;
          return hasPosition(chosen.files[0]);
        };

        // Other members and the export get exactly the stored files.
        window.inspect = async text => {
          const hhs = window.store ??= await (await import('/hhs.js')).open({ store: 'club' });
          const [{ photo }] = (await (await hhs.open(localStorage.getItem('club'))).map('News').find({ where: { text } })).values();
          return Promise.all([photo, photo.preview].filter(Boolean).map(async attachment => {
            const file = await hhs.blob(attachment), picture = await createImageBitmap(file);
            const pen = new OffscreenCanvas(1, 1).getContext('2d');
            pen.drawImage(picture, 0, 0);
            const corner = pen.getImageData(0, 0, 1, 1).data[0] > 200 ? 'red' : 'blue';
            return { shown: `${attachment.name} ${picture.width}x${picture.height} ${corner}`, hasPosition: await hasPosition(file) };
          }));
        };
        null
        """;
}
