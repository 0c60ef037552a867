"""Writes pictures of text into the working directory. It runs in the extractor's Python."""

from PIL import Image, ImageDraw, ImageFont


def picture(*rows, mode="L", paper="white"):
    image = Image.new(mode, (800, 320), paper)
    for number, row in enumerate(rows):
        for column, text in enumerate(row.split("|")):
            position = (40 + 260 * column, 40 + 44 * number)
            ImageDraw.Draw(image).text(position, text, "black", ImageFont.load_default(28))
    return image


letter = picture("The crane at berth 7 is out of service.")
letter.save("letter.jpg")
letter.rotate(90, expand=True).save("sideways.png")
picture("The crane at berth 7 is out of service.", mode="RGBA", paper=(0, 0, 0, 0)).save("clear.png")
scrawled = picture("The crane at berth 7 is out of service.")
scrawled.paste(
    picture("", "Quarterly figures for the jetty").crop((0, 70, 800, 130)).transpose(Image.FLIP_TOP_BOTTOM), (0, 120)
)
scrawled.save("scrawled.png")
table = picture("Ship|Arrived|Left", "Aurora|11.05|", "Meteor||17.40")
letter.convert("1", dither=None).save("fax.tiff", save_all=True, append_images=[picture().convert("1"), table])
letter.save("long.tiff", save_all=True, append_images=[letter] * 299, compression="tiff_lzw")
with open("letter.hex", "w") as file:
    file.write(letter.tobytes().hex())
